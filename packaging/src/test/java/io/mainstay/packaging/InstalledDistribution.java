package io.mainstay.packaging;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// An installed Mainstay distribution, run by a user without write access to it.
final class InstalledDistribution {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final List<String> launcher;
    private final Path home;

    /// @param launcher the launcher command, including any prefix that switches the user
    /// @param home a directory that this user can write to
    InstalledDistribution(List<String> launcher, Path home) {
        this.launcher = List.copyOf(launcher);
        this.home = home;
    }

    /// Returns the command prefix that switches to this uid; empty if the test does not run as
    /// root.
    static List<String> runAsPrefix(int user) {
        return isRoot()
                ? List.of(
                        TestTools.require("setpriv"),
                        "--reuid=" + user,
                        "--regid=" + user,
                        "--clear-groups",
                        "--")
                : List.of();
    }

    static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /// Runs one command to completion and returns its output.
    ///
    /// @throws IOException with that output if the command fails
    String run(String... arguments) throws IOException {
        Path out = Files.createTempFile("mainstay", ".out");
        try {
            Process process = launch(out, Map.of(), List.of(arguments));
            boolean ended = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            String text = Files.readString(out);
            if (!ended || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IOException(String.join(" ", arguments) + ": " + text);
            }
            return text;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } finally {
            Files.delete(out);
        }
    }

    /// Returns the environment variables of all ports in the configuration reference.
    private static List<String> ports() throws IOException {
        return Files.readAllLines(Path.of("../docs/reference/configuration.md")).stream()
                .filter(line -> line.matches("\\| `[a-z0-9-]+\\.port` \\|.*"))
                .map(line -> line.replaceAll(".*`(MAINSTAY_\\w+_PORT)`.*", "$1"))
                .toList();
    }

    /// Starts a node on free ports and returns when it is ready.
    Node start(Map<String, String> environment, String... arguments) throws IOException {
        Map<String, String> settings = new LinkedHashMap<>(environment);
        ports().forEach(port -> settings.putIfAbsent(port, "0"));
        int http = ReservedPorts.reserve();
        int eureka = ReservedPorts.reserve();
        int amqp = ReservedPorts.reserve();
        settings.put("MAINSTAY_HTTP_PORT", "" + http);
        settings.put("MAINSTAY_EUREKA_PORT", "" + eureka);
        settings.put("MAINSTAY_AMQP_PORT", "" + amqp);
        settings.put("MAINSTAY_JOURNAL_SEGMENT_BYTES", "16MiB");
        settings.put("MAINSTAY_DISK_WATERMARK_BYTES", "0");
        Path log = Files.createTempFile("mainstay-node", ".log");
        Process process = launch(log, settings, List.of(arguments));
        Node node = new Node(process, log, http, eureka, amqp);
        try {
            Conditions.await(
                    "a node that is ready",
                    TIMEOUT,
                    () -> !process.isAlive() || node.status("/readyz") == 200);
        } catch (AssertionError late) {
            node.close();
            throw new IOException("the node was not ready in time: " + Files.readString(log), late);
        }
        if (!process.isAlive()) {
            throw new IOException("the node did not start: " + Files.readString(log));
        }
        return node;
    }

    private Process launch(Path out, Map<String, String> environment, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(arguments);
        ProcessBuilder process =
                new ProcessBuilder(command)
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(out.toFile());
        // Clear the environment: no external Java, and no variables from the build's shell.
        Map<String, String> variables = process.environment();
        variables.clear();
        variables.put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        variables.putAll(environment);
        return process.start();
    }

    /// A running node.
    record Node(Process process, Path log, int http, int eureka, int amqp)
            implements AutoCloseable {

        int status(String path) {
            try {
                return call("GET", http, path, "").statusCode();
            } catch (IOException notYet) {
                return 0;
            }
        }

        String url() {
            return "http://127.0.0.1:" + http;
        }

        HttpResponse<String> call(String method, int port, String path, String json)
                throws IOException {
            try (HttpClient client = HttpClient.newHttpClient()) {
                return client.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .header("Content-Type", "application/json")
                                .header("Accept", "application/json")
                                .method(method, HttpRequest.BodyPublishers.ofString(json))
                                .build(),
                        HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException(e);
            }
        }

        /// Sends SIGTERM, deletes the log and returns the exit code.
        int stop() throws IOException {
            process.destroy();
            try {
                if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    throw new IOException("it does not stop: " + Files.readString(log));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return process.exitValue();
        }

        @Override
        public void close() throws IOException {
            process.destroyForcibly();
            Files.deleteIfExists(log);
        }
    }
}
