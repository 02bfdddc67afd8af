package io.mainstay.bench.coordination;

import io.mainstay.bench.process.Medians;
import io.mainstay.bench.process.ServerProcess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// One change of a znode that many sessions watch: how long until the last of them is told.
///
/// @param counts of sessions
record WatchFanOut(List<Integer> counts, int rounds) {

    private static final int READ_BYTES = 256;
    private static final int OPENING_AT_ONCE = 64;

    /// For all of them to wait for the event before it comes.
    private static final int SETTLE_MS = 300;

    /// Rounds before those that are shown: compiled code is what is compared.
    private static final int WARM_UP_ROUNDS = 4;

    void run(List<ServerProcess> servers) throws Exception {
        System.out.printf("%none change that many sessions watch%n");
        System.out.printf(
                "%-9s %9s %14s %12s%n", "server", "watchers", "last told ms", "CPU us each");
        Medians medians = new Medians();
        for (int count : counts) {
            for (ServerProcess server : servers) {
                run(server, count, medians);
            }
        }
        medians.print("ms until the last is told");
    }

    private void run(ServerProcess server, int count, Medians medians) throws Exception {
        String path = "/watched" + count;
        List<Line> watchers = new ArrayList<>();
        try (Line writer = new Line(server.port());
                ExecutorService few = Executors.newFixedThreadPool(OPENING_AT_ONCE)) {
            writer.create(path, new byte[0]);
            writer.send();
            writer.answer();
            Callable<Line> open = () -> new Line(server.port(), READ_BYTES);
            for (Future<Line> one : few.invokeAll(java.util.Collections.nCopies(count, open))) {
                watchers.add(one.get());
            }
            for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
                arm(few, watchers, path);
                double before = server.cpuSeconds();
                double ms = round(writer, path, watchers, few);
                double each = (server.cpuSeconds() - before) * 1e6 / count;
                if (round >= 0) {
                    System.out.printf("%-9s %,9d %14.1f %12.1f%n", server.name(), count, ms, each);
                    medians.add("%,d watchers".formatted(count), server.name(), ms);
                }
            }
        } finally {
            for (Line line : watchers) {
                line.close();
            }
        }
    }

    private static void arm(ExecutorService threads, List<Line> lines, String path)
            throws Exception {
        List<Callable<Void>> steps = new ArrayList<>();
        for (Line line : lines) {
            steps.add(
                    () -> {
                        arm(line, path);
                        return null;
                    });
        }
        for (Future<Void> one : threads.invokeAll(steps)) {
            one.get();
        }
    }

    private static void arm(Line line, String path) throws IOException {
        line.watch(path);
        line.send();
        line.answer();
    }

    /// Returns the milliseconds until the last one was told.
    private static double round(
            Line writer, String path, List<Line> watchers, ExecutorService threads)
            throws Exception {
        try (Events events = new Events(watchers)) {
            Future<Long> change =
                    threads.submit(
                            () -> {
                                Thread.sleep(SETTLE_MS);
                                long began = System.nanoTime();
                                writer.set(path, new byte[1]);
                                writer.send();
                                writer.answer();
                                return began;
                            });
            long last = events.await();
            return (last - change.get()) / 1e6;
        }
    }
}
