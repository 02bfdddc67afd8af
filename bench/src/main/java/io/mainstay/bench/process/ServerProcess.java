package io.mainstay.bench.process;

import io.mainstay.bench.registry.ProcessUsage;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The process of a server under test, with its own data directory.
///
/// @param port the loopback port of the protocol under test
/// @param command the command line that started it
/// @param log the file that its output is appended to
public record ServerProcess(String name, Process process, int port, List<String> command, Path log)
        implements ListeningProcess {

    private static final long START_TIMEOUT_SECONDS = 120;
    private static final int PROBE_MS = 100;

    private static final List<String> OTHER_LISTENERS =
            List.of("eureka", "grpc", "amqp", "rabbitmq", "rabbitmq-metrics", "http");

    /// Returns the CPU time that the process has used since it started.
    public double cpuSeconds() throws IOException {
        return ProcessUsage.cpuSeconds(process.pid());
    }

    /// Starts a Mainstay node that serves one protocol.
    ///
    /// @param listener the key prefix of the protocol's settings, such as `kafka`
    /// @param workDirectory the directory for its data and its log
    /// @param settings extra settings as `key=value`
    /// @throws IOException if it is not listening within two minutes; the message includes its log
    public static ServerProcess startNode(
            String java, String classpath, Path workDirectory, String listener, String... settings)
            throws IOException, InterruptedException {
        return startNode(java, classpath, workDirectory, listener, freePort(), settings);
    }

    /// Like the overload above, on a given port.
    public static ServerProcess startNode(
            String java,
            String classpath,
            Path workDirectory,
            String listener,
            int port,
            String... settings)
            throws IOException, InterruptedException {
        List<String> command = jvmCommand(java, classpath);
        command.addAll(1, BenchJvmFlags.forNode(classpath));
        command.addAll(
                List.of(
                        "io.mainstay.server.Main",
                        "start",
                        "--data",
                        workDirectory.resolve("node").toString(),
                        "-X",
                        listener + ".port=" + port));
        for (String other : OTHER_LISTENERS) {
            if (Stream.of(settings).noneMatch(given -> given.startsWith(other + ".port="))) {
                command.addAll(List.of("-X", other + ".port=0"));
            }
        }
        for (String setting : settings) {
            command.addAll(List.of("-X", setting));
        }
        return start("Mainstay", command, port, workDirectory.resolve("node.log"));
    }

    /// Returns the start of the JVM command line that all compared servers share.
    public static List<String> jvmCommand(String java, String classpath) {
        return ServerJvm.withFixedHeap(java).command(classpath);
    }

    public static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /// Starts a process and waits until it listens.
    ///
    /// @param log the file that its output is appended to
    /// @throws IOException if it is not listening within two minutes; the message includes its log
    public static ServerProcess start(String name, List<String> command, int port, Path log)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        while (process.isAlive() && System.nanoTime() < deadline) {
            try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return new ServerProcess(name, process, port, command, log);
            } catch (IOException notYet) {
                Thread.sleep(PROBE_MS);
            }
        }
        process.destroyForcibly();
        throw new IOException(name + " failed to start: " + Files.readString(log));
    }

    /// Kills the server and restarts it with the same data.
    public ServerProcess killAndRestart() throws IOException, InterruptedException {
        process.destroyForcibly().waitFor();
        return start(name, command, port, log);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
