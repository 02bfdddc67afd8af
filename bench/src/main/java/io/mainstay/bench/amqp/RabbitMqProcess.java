package io.mainstay.bench.amqp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// A RabbitMQ server process with default settings and its own directory, on free loopback ports.
///
/// @param epmdPort the port of the Erlang port mapper (epmd), which RabbitMQ starts and [#close]
///     stops
public record RabbitMqProcess(int port, Process process, int epmdPort) implements BrokerProcess {

    /// The executable of Debian's package, unless the environment variable `RABBITMQ_PROGRAM` names
    /// another. Erlang must then be in the same directory or on the `PATH`. The command on the
    /// `PATH` is not used, because it switches to the package's user.
    private static final Path PROGRAM =
            Path.of(
                    System.getenv()
                            .getOrDefault(
                                    "RABBITMQ_PROGRAM", "/usr/lib/rabbitmq/bin/rabbitmq-server"));

    private static final String PATH = PROGRAM.getParent() + ":" + System.getenv("PATH");

    private static final long START_TIMEOUT_SECONDS = 120;

    public static boolean isInstalled() {
        return Files.isExecutable(PROGRAM);
    }

    static RabbitMqProcess start(Path directory) throws IOException, InterruptedException {
        int port = freePort();
        return start(directory, port, freePort(), "bench" + port + "@localhost", "");
    }

    /// Starts a cluster. Its servers share one port mapper, which stops when the first of them is
    /// closed.
    public static List<RabbitMqProcess> startCluster(int size, Path directory)
            throws IOException, InterruptedException {
        int epmdPort = freePort();
        StringBuilder members =
                new StringBuilder("cluster_formation.peer_discovery_backend = classic_config\n");
        List<RabbitMqProcess> servers = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            int port = freePort();
            String node = "bench%d@localhost".formatted(port);
            // Each server lists only the servers that already run. A server that waits for others
            // never becomes ready.
            members.append("cluster_formation.classic_config.nodes.%d = %s%n".formatted(i, node));
            servers.add(
                    start(directory.resolve("" + port), port, epmdPort, node, members.toString()));
        }
        return servers;
    }

    private static RabbitMqProcess start(
            Path directory, int port, int epmdPort, String node, String extraConfig)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Files.writeString(
                directory.resolve("rabbitmq.conf"),
                "disk_free_limit.absolute = 200MB\n" + extraConfig);
        Files.writeString(directory.resolve("enabled_plugins"), "[].\n");
        Files.writeString(directory.resolve("env.conf"), "");
        Map<String, String> settings = new TreeMap<>();
        settings.put("PATH", PATH);
        settings.put("HOME", directory.toString());
        settings.put("RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1");
        settings.put("RABBITMQ_NODE_PORT", Integer.toString(port));
        settings.put("RABBITMQ_DIST_PORT", Integer.toString(freePort()));
        settings.put("RABBITMQ_NODENAME", node);
        settings.put("RABBITMQ_MNESIA_BASE", directory.resolve("mnesia").toString());
        settings.put("RABBITMQ_LOG_BASE", directory.resolve("log").toString());
        settings.put(
                "RABBITMQ_ENABLED_PLUGINS_FILE", directory.resolve("enabled_plugins").toString());
        settings.put("RABBITMQ_CONFIG_FILE", directory.resolve("rabbitmq").toString());
        settings.put("RABBITMQ_CONF_ENV_FILE", directory.resolve("env.conf").toString());
        settings.put(
                "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                "-kernel inet_dist_use_interface {127,0,0,1} -setcookie bench");
        settings.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        settings.put("ERL_EPMD_PORT", Integer.toString(epmdPort));
        Path log = directory.resolve("server.log");
        ProcessBuilder builder =
                new ProcessBuilder(PROGRAM.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.environment().putAll(settings);
        RabbitMqProcess server = new RabbitMqProcess(port, builder.start(), epmdPort);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        while (true) {
            try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return server;
            } catch (IOException notYet) {
                if (!server.process.isAlive() || System.nanoTime() > deadline) {
                    server.close();
                    throw new IOException("RabbitMQ failed to start; see its log: " + log, notYet);
                }
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    /// Stops in order all the same: epmd refuses to exit while a server is registered.
    @Override
    public void kill() {
        close();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroy);
        BrokerProcess.terminate(process);
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        try {
            ProcessBuilder killEpmd = new ProcessBuilder("/bin/sh", "-c", "epmd -kill");
            killEpmd.environment().put("PATH", PATH);
            killEpmd.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
            killEpmd.redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            System.out.println(
                    "Failed to stop RabbitMQ's port mapper (epmd), which may still be running: "
                            + e.getMessage());
        }
    }
}
