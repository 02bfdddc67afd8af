package io.mainstay.bench.coordination;

import io.mainstay.bench.registry.MainstayBenchCluster;
import io.mainstay.bench.registry.ProcessUsage;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// A three-server ensemble under test, either Mainstay or Apache ZooKeeper. Servers are numbered
/// from 0.
interface BenchEnsemble extends AutoCloseable {

    int SIZE = 3;

    /// Interval between attempts to find the leader.
    int LEADER_POLL_MS = 20;

    String name();

    /// Returns the server's ZooKeeper client port.
    int port(int server) throws IOException;

    long pid(int server);

    void kill(int server) throws InterruptedException;

    /// Restarts a server with its existing data. Returns when it has rejoined the ensemble.
    void restart(int server) throws IOException, InterruptedException;

    @Override
    void close();

    /// Finds the leader with the four-letter command `srvr`, which both products support.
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

    /// Returns the total CPU time of all servers since they started.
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
