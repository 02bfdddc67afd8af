package io.mainstay.bench.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A gateway under test, running in its own process.
record BenchGatewayProcess(String name, int port, Process process) implements AutoCloseable {

    private static final double TICKS_PER_SECOND = 100;
    private static final long START_TIMEOUT_MS = 120_000;

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /// Starts the process and waits until it accepts connections.
    static BenchGatewayProcess start(String name, int port, Path log, List<String> command)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        long deadline = System.nanoTime() + START_TIMEOUT_MS * 1_000_000;
        while (!isListening(port)) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                process.destroyForcibly();
                throw new IOException(name + " failed to start; see its log: " + log);
            }
            Thread.sleep(50);
        }
        return new BenchGatewayProcess(name, port, process);
    }

    private static boolean isListening(int port) {
        try (java.net.Socket socket = new java.net.Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    /// Returns the CPU time since startup. Includes child processes, because nginx forks a worker.
    double cpuSeconds() throws IOException {
        double seconds = cpuSeconds(process.toHandle());
        for (ProcessHandle worker : process.toHandle().children().toList()) {
            seconds += cpuSeconds(worker);
        }
        return seconds;
    }

    private static double cpuSeconds(ProcessHandle process) throws IOException {
        String stat = Files.readString(Path.of("/proc", "" + process.pid(), "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    @Override
    public void close() {
        process.destroy();
    }
}
