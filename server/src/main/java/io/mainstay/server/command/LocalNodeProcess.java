package io.mainstay.server.command;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.server.Main;
import io.mainstay.server.house.ServerModules;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// One node of [ClusterUpCommand]: a process with the Java, the flags and the class path of this one.
/// The launcher therefore starts `cluster up` with the flags of `start`.
final class LocalNodeProcess {

    /// Between the ports of two nodes.
    private static final int PORT_STEP = 100;

    private static final String PEER_PORT = "peer.port";
    private static final int DEFAULT_PEER_PORT = 7000;
    private static final long POLL_INTERVAL_MS = 100;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

    private final String name;
    private final Path home;
    private final Map<String, String> settings;
    private volatile @Nullable Process process;
    private Map<String, String> addresses = Map.of();

    private LocalNodeProcess(String name, Path home, Map<String, String> settings) {
        this.name = name;
        this.home = home;
        this.settings = settings;
    }

    /// Writes the configuration with which it can be started alone, too.
    ///
    /// @param number from 1 on
    /// @param common what all nodes are set to
    static LocalNodeProcess of(Path home, int number, Map<String, String> common) throws IOException {
        String name = "node-" + number;
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("node.id", name);
        int portOffset = PORT_STEP * (number - 1);
        // The first has the usual ones without being told: where another program listens already,
        // it does without that protocol.
        if (number > 1) {
            for (HeadFactory head : ServerModules.MAINSTAY.heads()) {
                for (HeadPort port : head.ports()) {
                    settings.put(port.id() + ".port", "" + (port.defaultPort() + portOffset));
                }
            }
        }
        settings.put(PEER_PORT, "" + (DEFAULT_PEER_PORT + portOffset));
        settings.putAll(common);
        LocalNodeProcess node = new LocalNodeProcess(name, home.toAbsolutePath().normalize(), settings);
        StringBuilder yaml = new StringBuilder();
        settings.forEach(
                (key, value) ->
                        yaml.append(key).append(": ").append(CliJson.write(value)).append('\n'));
        Files.writeString(node.file(".yaml"), yaml);
        return node;
    }

    private Path file(String suffix) {
        return home.resolve(name + suffix);
    }

    String name() {
        return name;
    }

    Path log() {
        return file(".log");
    }

    long pid() {
        Process running = process;
        return running == null ? 0 : running.pid();
    }

    /// By the name of the port; empty before it is ready.
    Map<String, String> addresses() {
        return addresses;
    }

    /// Whether it was in the cluster before.
    boolean isExistingMember() {
        return Files.exists(home.resolve(name).resolve("identity"));
    }

    /// @param extraArguments options
    void start(List<String> extraArguments) throws IOException {
        Files.deleteIfExists(file(".json"));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (!flag.startsWith("-agentlib:")) {
                command.add(flag);
            }
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(List.of("start", "--data", home.resolve(name).toString()));
        command.addAll(List.of("--config", file(".yaml").toString()));
        command.addAll(List.of("--ready-file", file(".json").toString()));
        command.addAll(extraArguments);
        File log = log().toFile();
        Process started =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                        .start();
        process = started;
        Files.writeString(file(".pid"), started.pid() + "\n");
    }

    /// Waits as long as the process runs: a start that makes no progress ends by itself.
    ///
    /// @throws IOException if it ended: its log says why
    void awaitReady() throws IOException, InterruptedException {
        while (true) {
            if (Files.exists(file(".json"))) {
                Map<String, String> found = new LinkedHashMap<>();
                if (CliJson.parse(Files.readString(file(".json"))) instanceof Map<?, ?> ready) {
                    ready.forEach((port, address) -> found.put("" + port, "" + address));
                }
                addresses = found;
                return;
            }
            Process running = process;
            if (running == null || !running.isAlive()) {
                throw new IOException(name + " failed to start; see the end of " + log() + " for the reason");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
        }
    }

    AdminClient client() {
        return new AdminClient(
                URI.create(String.valueOf(addresses.get("http"))), null, null, REQUEST_TIMEOUT);
    }

    /// Waits until it ends by itself, or by somebody else.
    void awaitExit() {
        Process running = process;
        if (running != null) {
            running.onExit().join();
        }
    }

    /// Ends it in order; waits for that, but not for ever.
    void stop() {
        Process running = process;
        if (running != null) {
            running.destroy();
            running.onExit()
                    .completeOnTimeout(running, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly();
        }
    }
}
