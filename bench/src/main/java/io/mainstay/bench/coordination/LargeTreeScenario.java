package io.mainstay.bench.coordination;

import io.mainstay.bench.process.ServerProcess;
import io.mainstay.bench.registry.ProcessUsage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Builds a very large tree of 100-byte znodes. Measures its heap usage, writes during snapshots,
/// and the restart time after a kill.
///
/// @param znodes the total number of znodes, a thousand per parent
/// @param seconds the duration of the write load; both servers write a snapshot within a minute of
///     it
record LargeTreeScenario(String java, int znodes, int seconds) {

    private static final int ZNODES_PER_PARENT = 1_000;
    private static final int WRITERS = 4;
    private static final int CLIENTS = 16;
    private static final int DATA_BYTES = 100;

    /// Restarts each server and replaces its entry in `servers`.
    void run(List<ServerProcess> servers) throws Exception {
        System.out.printf("%n%,d znodes of %d bytes%n", znodes, DATA_BYTES);
        System.out.printf(
                "%-9s %10s %9s %12s %8s %8s %8s %9s %10s%n",
                "server",
                "heap MiB",
                "sets/s",
                "CPU us/op",
                "p50 us",
                "p99 us",
                "p99.9 us",
                "slowest",
                "restart s");
        for (int i = 0; i < servers.size(); i++) {
            ServerProcess server = servers.get(i);
            long before = ProcessUsage.heapBytesAfterGc(java, server.process().pid());
            fill(server);
            long heap = ProcessUsage.heapBytesAfterGc(java, server.process().pid()) - before;
            double cpuBefore = server.cpuSeconds();
            ZnodeLoad.Result result = new ZnodeLoad("set", CLIENTS, 1, seconds).run(server.port());
            double cpu = server.cpuSeconds() - cpuBefore;
            long startNanos = System.nanoTime();
            servers.set(i, server.killAndRestart());
            RawZooKeeperClient.awaitSession(server.port());
            System.out.printf(
                    "%-9s %,10d %,9.0f %12.1f %,8d %,8d %,8d %,9d %10.1f%n",
                    server.name(),
                    heap >> 20,
                    result.requests() / result.seconds(),
                    cpu * 1e6 / result.requests(),
                    result.percentile(0.5),
                    result.percentile(0.99),
                    result.percentile(0.999),
                    result.percentile(1),
                    (System.nanoTime() - startNanos) / 1e9);
        }
    }

    private void fill(ServerProcess server) throws Exception {
        try (RawZooKeeperClient session = new RawZooKeeperClient(server.port())) {
            session.create("/large", new byte[0]);
            session.flush();
            session.readResponse();
        }
        List<Callable<Void>> writers = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            int first = writer;
            writers.add(
                    () -> {
                        fill(server.port(), first);
                        return null;
                    });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
            for (Future<Void> future : threads.invokeAll(writers)) {
                future.get();
            }
        }
    }

    private void fill(int port, int first) throws IOException {
        byte[] data = new byte[DATA_BYTES];
        try (RawZooKeeperClient session = new RawZooKeeperClient(port)) {
            for (int parent = first; parent < znodes / ZNODES_PER_PARENT; parent += WRITERS) {
                String path = "/large/parent-" + parent;
                session.create(path, data);
                for (int child = 1; child < ZNODES_PER_PARENT; child++) {
                    session.create(path + "/child-" + child, data);
                }
                session.flush();
                for (int child = 0; child < ZNODES_PER_PARENT; child++) {
                    session.readResponse();
                }
            }
        }
    }
}
