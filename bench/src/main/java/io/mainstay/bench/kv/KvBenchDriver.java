package io.mainstay.bench.kv;

import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.registry.ProcessUsage;

import picocli.CommandLine.Option;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/// Measures the CPU time of writes, reads and notifications on several servers in turns.
final class KvBenchDriver {

    private static final int KEYS = 1_000;
    private static final int CONCURRENCY = 32;
    private static final int WATCHERS = 1_000;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int NOTIFICATIONS_PER_REQUEST = 8;
    private static final String VALUE = "v".repeat(256);

    record BenchedServer(String name, long pid, KvBenchClient client) {}

    @Option(
            names = "--rounds",
            description = "Rounds, after three for warm-up (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--requests",
            description =
                    "Writes and reads per round, with eight times as many notifications (default: ${DEFAULT-VALUE})")
    private int requests;

    private final RoundMedians cpu = new RoundMedians();
    private final RoundMedians rates = new RoundMedians();
    private int round;

    KvBenchDriver(int defaultRequests) {
        requests = defaultRequests;
    }

    /// @param servers Mainstay first, which alone needs all rounds of warm-up
    void run(List<BenchedServer> servers) throws Exception {
        for (round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
            System.out.println(round < 1 ? "warm-up" : "round " + round);
            for (BenchedServer server : round < 0 ? servers.subList(0, 1) : servers) {
                measure("writes", server, () -> repeat(i -> server.client.put(key(i), VALUE + i)));
                measure("reads", server, () -> repeat(i -> server.client.get(key(i))));
                Semaphore changes = new Semaphore(0);
                try (var _ = server.client.watch(key(0), WATCHERS, changes::release)) {
                    measure("1,000 watchers", server, () -> fanOut(server.client, changes));
                }
            }
        }
        cpu.print("CPU-microseconds per request or notification, without the JIT compiler");
        rates.print("thousands per second");
    }

    private static String key(int number) {
        return "bench/" + number % KEYS;
    }

    private void measure(String name, BenchedServer server, Callable<Integer> load)
            throws Exception {
        double before = ProcessUsage.cpuSecondsWithoutJit(server.pid);
        long start = System.nanoTime();
        int count = load.call();
        if (round > 0) {
            rates.add(name, server.name, count * 1e6 / (System.nanoTime() - start));
            cpu.add(
                    name,
                    server.name,
                    (ProcessUsage.cpuSecondsWithoutJit(server.pid) - before) * 1e6 / count);
        }
    }

    private int repeat(IntFunction<CompletableFuture<?>> request) throws Exception {
        Semaphore free = new Semaphore(CONCURRENCY);
        CompletableFuture<?>[] all = new CompletableFuture<?>[requests];
        for (int i = 0; i < requests; i++) {
            acquire(free, 1);
            all[i] = request.apply(i).whenComplete((_, _) -> free.release());
        }
        CompletableFuture.allOf(all).get(1, TimeUnit.MINUTES);
        return requests;
    }

    /// Waits for all watchers after each write, so that no server can merge notifications.
    private int fanOut(KvBenchClient client, Semaphore changes) throws Exception {
        int writes = Math.ceilDiv(NOTIFICATIONS_PER_REQUEST * requests, WATCHERS);
        for (int i = 0; i < writes; i++) {
            client.put(key(0), i + VALUE).get(1, TimeUnit.MINUTES);
            acquire(changes, WATCHERS);
        }
        return writes * WATCHERS;
    }

    private static void acquire(Semaphore semaphore, int permits)
            throws InterruptedException, TimeoutException {
        if (!semaphore.tryAcquire(permits, 1, TimeUnit.MINUTES)) {
            throw new TimeoutException("No response for a minute");
        }
    }
}
