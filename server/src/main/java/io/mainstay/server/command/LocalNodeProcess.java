package io.mainstay.server.command;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.upgrade.NewDirectoryMarker;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// One node of [ClusterUpCommand]: a child process with this JVM's executable, flags and class
/// path. The launcher therefore runs `cluster up` with the JVM flags of `start`.
final class LocalNodeProcess {

    /// The distance between the ports of two consecutive nodes.
    private static final int PORT_STEP = 100;

    private static final String PEER_PORT = "peer.port";
    private static final int DEFAULT_PEER_PORT = 7000;
    private static final int MAX_STARTS = 3;
    private static final long POLL_INTERVAL_MS = 100;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

    private final Class<?> mainClass;
    private final String name;
    private final Path home;
    private final Map<String, String> settings;

    /// The keys of the optional listeners' ports that the user did not choose.
    private final Set<String> movablePorts = new TreeSet<>();

    private final List<String> notes = new ArrayList<>();
    private List<String> startArguments = List.of();
    private volatile @Nullable Process process;
    private Map<String, String> addresses = Map.of();

    private LocalNodeProcess(
            Class<?> mainClass, String name, Path home, Map<String, String> settings) {
        this.mainClass = mainClass;
        this.name = name;
        this.home = home;
        this.settings = settings;
    }

    /// Creates a node and writes its configuration file, with which it can also be started on its
    /// own.
    ///
    /// @param mainClass the program's entry point
    /// @param number the node's number, starting at 1
    /// @param common the settings shared by all nodes
    static LocalNodeProcess of(
            Class<?> mainClass, Path home, int number, Map<String, String> common)
            throws IOException {
        String name = "node-" + number;
        Map<String, String> settings = new LinkedHashMap<>();
        LocalNodeProcess node =
                new LocalNodeProcess(mainClass, name, home.toAbsolutePath().normalize(), settings);
        settings.put("node.id", name);
        int portOffset = PORT_STEP * (number - 1);
        // The first node uses the default ports implicitly, so it skips a protocol whose port
        // another program already uses.
        if (number > 1) {
            for (HeadFactory head : ServerModules.MAINSTAY.heads()) {
                for (HeadPort port : head.ports()) {
                    settings.put(port.id() + ".port", "" + (port.defaultPort() + portOffset));
                    if (head.toleratesPortConflict() && port.enabledByDefault()) {
                        node.movablePorts.add(port.id() + ".port");
                    }
                    if (head.isOptInAfterUpgrade() && isUpgraded(home.resolve(name))) {
                        settings.put(port.id() + ".enabled", "false");
                    }
                }
            }
        }
        settings.put(PEER_PORT, "" + (DEFAULT_PEER_PORT + portOffset));
        settings.putAll(common);
        node.movablePorts.removeAll(common.keySet());
        node.writeConfig();
        return node;
    }

    private void writeConfig() throws IOException {
        StringBuilder yaml = new StringBuilder();
        settings.forEach(
                (key, value) ->
                        yaml.append(key).append(": ").append(CliJson.write(value)).append('\n'));
        Files.writeString(file(".yaml"), yaml);
    }

    /// Lets the node pick free ports in place of those that are in use. Some, such as dtm's, are in
    /// the ephemeral range, where any outgoing connection on this machine can take them.
    private void moveTakenPorts() throws IOException {
        InetAddress address = InetAddress.getByName(settings.getOrDefault("bind", "127.0.0.1"));
        for (String key : movablePorts) {
            int port = Integer.parseInt(settings.getOrDefault(key, "0"));
            try {
                new ServerSocket(port, 1, address).close();
            } catch (BindException inUse) {
                settings.put(key, "0");
                notes.add(
                        "%s uses a free port for %s, because %d is in use; see %s"
                                .formatted(name, key, port, file(".json")));
            }
        }
        writeConfig();
    }

    /// Returns a message for each port that is not the usual one.
    List<String> notes() {
        return notes;
    }

    private static boolean isUpgraded(Path data) {
        return Files.exists(data.resolve(NodeIdentity.FILE))
                && !Files.exists(data.resolve(NewDirectoryMarker.FILE));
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

    /// Returns the addresses by port name; empty until the node is ready.
    Map<String, String> addresses() {
        return addresses;
    }

    boolean isExistingMember() {
        return Files.exists(home.resolve(name).resolve("identity"));
    }

    /// @param extraArguments additional options for `start`
    void start(List<String> extraArguments) throws IOException {
        startArguments = extraArguments;
        Files.deleteIfExists(file(".json"));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (!flag.startsWith("-agentlib:")) {
                command.add(flag);
            }
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass.getName()));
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

    /// Waits for the ready file as long as the process runs. A node whose startup makes no progress
    /// exits by itself. One that finds a port in use is restarted.
    ///
    /// @throws IOException if the process exited; its log has the reason
    void awaitReady() throws IOException, InterruptedException {
        int starts = 1;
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
                if (running == null
                        || running.exitValue() != ExitCode.CONFLICT
                        || movablePorts.isEmpty()
                        || starts++ == MAX_STARTS) {
                    throw new IOException(
                            name + " failed to start; see the end of " + log() + " for the reason");
                }
                moveTakenPorts();
                start(startArguments);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
        }
    }

    AdminClient client() {
        return new AdminClient(
                URI.create(String.valueOf(addresses.get("http"))), null, null, REQUEST_TIMEOUT);
    }

    /// Waits until the process exits or is killed.
    void awaitExit() {
        Process running = process;
        if (running != null) {
            running.onExit().join();
        }
    }

    /// Stops the process gracefully, and kills it after a timeout.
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
