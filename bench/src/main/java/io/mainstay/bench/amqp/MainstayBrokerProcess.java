package io.mainstay.bench.amqp;

import io.mainstay.bench.process.BenchJvmFlags;
import io.mainstay.bench.process.BenchPorts;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A Mainstay node process with default settings and its own data directory, on free loopback
/// ports.
///
/// @param httpUrl the base URL that serves its metrics
record MainstayBrokerProcess(int port, String httpUrl, Process process) implements BrokerProcess {

    private static final long START_TIMEOUT_SECONDS = 120;
    private static final Pattern AMQP_PORT = Pattern.compile("\"amqp\"\\s*:\\s*\"[^\"]*:(\\d+)");
    private static final Pattern HTTP_URL = Pattern.compile("\"http\"\\s*:\\s*\"([^\"]+)\"");

    /// Returns the JVM command line for a broker.
    ///
    /// @param heap the `-Xmx` value
    /// @param collector the JVM's name of the garbage collector, without the suffix `GC`
    static List<String> jvmCommand(String java, String heap, String collector) {
        return List.of(
                java,
                "-Xmx" + heap,
                "-XX:+Use" + collector + "GC",
                "-XX:MetaspaceSize=128m",
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.net.preferIPv4Stack=true");
    }

    static MainstayBrokerProcess start(BrokerLaunchConfig launchConfig, Path directory)
            throws IOException, InterruptedException {
        Path readyFile = directory.resolve("ready.json");
        Files.createDirectories(directory);
        Files.deleteIfExists(readyFile);
        List<String> command =
                new ArrayList<>(
                        jvmCommand(
                                launchConfig.java(),
                                launchConfig.heap(),
                                launchConfig.collector()));
        command.addAll(BenchJvmFlags.forAllServers());
        command.addAll(BenchJvmFlags.forNode(launchConfig.serverClasspath()));
        command.addAll(launchConfig.flags());
        command.addAll(
                List.of("-cp", launchConfig.serverClasspath(), "io.mainstay.server.Main", "start"));
        command.addAll(List.of("--data", directory.resolve("data").toString()));
        command.addAll(BenchPorts.anyFreePorts());
        command.addAll(List.of("--ready-file", readyFile.toString()));
        Path log = directory.resolve("node.log");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        while (!Files.exists(readyFile)) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                process.destroyForcibly();
                throw new IOException("Node failed to start; see its log: " + log);
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
        Matcher amqp = AMQP_PORT.matcher(Files.readString(readyFile));
        Matcher http = HTTP_URL.matcher(Files.readString(readyFile));
        if (!amqp.find() || !http.find()) {
            process.destroyForcibly();
            throw new IOException("Node is not listening for AMQP and HTTP; see its log: " + log);
        }
        return new MainstayBrokerProcess(Integer.parseInt(amqp.group(1)), http.group(1), process);
    }

    @Override
    public BrokerUsage usage() throws IOException {
        String metrics = fetchMetrics();
        return BrokerProcess.super
                .usage()
                .withMetrics(
                        parseMetric("mainstay_journal_appended_bytes_total", metrics),
                        parseMetric("mainstay_journal_syncs_total", metrics),
                        parseMetric("mainstay_jvm_allocated_bytes_total", metrics));
    }

    private String fetchMetrics() throws IOException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                            HttpRequest.newBuilder(URI.create(httpUrl + "/metrics")).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private static double parseMetric(String name, String metrics) {
        Matcher line =
                Pattern.compile("^" + name + " ([0-9.eE+]+)", Pattern.MULTILINE).matcher(metrics);
        return line.find() ? Double.parseDouble(line.group(1)) : Double.NaN;
    }

    @Override
    public void close() {
        BrokerProcess.terminate(process);
    }
}
