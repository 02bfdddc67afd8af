package io.mainstay.bench.coordination;

import io.mainstay.bench.registry.MainstayBenchCluster;
import io.mainstay.bench.registry.ProcessUsage;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Three servers that keep one tree together, numbered from 0.
interface BenchEnsemble extends AutoCloseable {

    int SIZE = 3;

    /// Between two questions who leads.
    int LEADER_POLL_MS = 20;

    String name();

    /// Where clients of ZooKeeper connect.
    int port(int server) throws IOException;

    long pid(int server);

    void kill(int server) throws InterruptedException;

    /// With the data that it had; returns when all of them are together again.
    void restart(int server) throws IOException, InterruptedException;

    @Override
    void close();

    /// By the word `srvr`, which both sorts of servers answer.
    default int findLeader() throws IOException, InterruptedException {
        while (true) {
            for (int i = 0; i < SIZE; i++) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(i))) {
                    socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
                    byte[] response = socket.getInputStream().readAllBytes();
                    if (new String(response, StandardCharsets.US_ASCII).contains("Mode: leader")) {
                        return i;
                    }
                }
            }
            Thread.sleep(LEADER_POLL_MS);
        }
    }

    /// Of all of them since their start.
    default double cpuSeconds() throws IOException {
        double all = 0;
        for (int i = 0; i < SIZE; i++) {
            all += ProcessUsage.cpuSeconds(pid(i));
        }
        return all;
    }

    static BenchEnsemble ofNodes(String java, String classpath, Path workDirectory)
            throws IOException, InterruptedException {
        MainstayBenchCluster nodes = new MainstayBenchCluster(SIZE, java, classpath, workDirectory);
        return new BenchEnsemble() {
            @Override
            public String name() {
                return "Mainstay";
            }

            @Override
            public int port(int server) throws IOException {
                return nodes.port(server, "zookeeper");
            }

            @Override
            public long pid(int server) {
                return nodes.pid(server);
            }

            @Override
            public void kill(int server) throws InterruptedException {
                nodes.kill(server);
            }

            @Override
            public void restart(int server) throws IOException, InterruptedException {
                nodes.restart(server);
                nodes.awaitFaultTolerant();
            }

            @Override
            public void close() {
                nodes.close();
            }
        };
    }
}
