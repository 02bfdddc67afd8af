package io.mainstay.bench.coordination;

import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerProcess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Changes a znode that many sessions watch, and measures the time until the last session is
/// notified.
///
/// @param counts the session counts to measure
record WatchFanOutScenario(List<Integer> counts, int rounds) {

    private static final int READ_BYTES = 256;
    private static final int CONNECT_CONCURRENCY = 64;

    /// Delay before the change, so that all watchers are already waiting for the event.
    private static final int SETTLE_MS = 300;

    /// Unreported rounds that warm up the JIT, so that compiled code is compared.
    private static final int WARM_UP_ROUNDS = 4;

    void run(List<ServerProcess> servers) throws Exception {
        System.out.printf("%none change that many sessions watch%n");
        System.out.printf(
                "%-9s %9s %14s %12s%n", "server", "watchers", "last event ms", "CPU us/watch");
        RoundMedians medians = new RoundMedians();
        for (int count : counts) {
            for (ServerProcess server : servers) {
                run(server, count, medians);
            }
        }
        medians.print("ms until the last watcher is notified");
    }

    private void run(ServerProcess server, int count, RoundMedians medians) throws Exception {
        String path = "/watched" + count;
        List<RawZooKeeperClient> watchers = new ArrayList<>();
        try (RawZooKeeperClient writer = new RawZooKeeperClient(server.port());
                ExecutorService pool = Executors.newFixedThreadPool(CONNECT_CONCURRENCY)) {
            writer.create(path, new byte[0]);
            writer.flush();
            writer.readResponse();
            Callable<RawZooKeeperClient> open =
                    () -> new RawZooKeeperClient(server.port(), READ_BYTES);
            for (Future<RawZooKeeperClient> future :
                    pool.invokeAll(java.util.Collections.nCopies(count, open))) {
                watchers.add(future.get());
            }
            for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
                setWatch(pool, watchers, path);
                double before = server.cpuSeconds();
                double ms = measureRound(writer, path, watchers, pool);
                double cpuMicrosPerWatcher = (server.cpuSeconds() - before) * 1e6 / count;
                if (round >= 0) {
                    System.out.printf(
                            "%-9s %,9d %14.1f %12.1f%n",
                            server.name(), count, ms, cpuMicrosPerWatcher);
                    medians.add("%,d watchers".formatted(count), server.name(), ms);
                }
            }
        } finally {
            for (RawZooKeeperClient session : watchers) {
                session.close();
            }
        }
    }

    private static void setWatch(
            ExecutorService threads, List<RawZooKeeperClient> sessions, String path)
            throws Exception {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (RawZooKeeperClient session : sessions) {
            tasks.add(
                    () -> {
                        setWatch(session, path);
                        return null;
                    });
        }
        for (Future<Void> future : threads.invokeAll(tasks)) {
            future.get();
        }
    }

    private static void setWatch(RawZooKeeperClient session, String path) throws IOException {
        session.watch(path);
        session.flush();
        session.readResponse();
    }

    /// Returns the milliseconds until the last watcher was notified.
    private static double measureRound(
            RawZooKeeperClient writer,
            String path,
            List<RawZooKeeperClient> watchers,
            ExecutorService threads)
            throws Exception {
        try (WatchEventAwaiter events = new WatchEventAwaiter(watchers)) {
            Future<Long> change =
                    threads.submit(
                            () -> {
                                Thread.sleep(SETTLE_MS);
                                long startNanos = System.nanoTime();
                                writer.set(path, new byte[1]);
                                writer.flush();
                                writer.readResponse();
                                return startNanos;
                            });
            long last = events.await();
            return (last - change.get()) / 1e6;
        }
    }
}
