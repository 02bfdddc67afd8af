package io.mainstay.bench.registry;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Measures how long registrations are delayed when a node is killed. Registers one instance in
/// each of many services, so that all raft groups of the registry are used, including those that
/// the node led.
final class RegistrationFailoverScenario {

    private static final int SERVICES = 48;
    private static final long RETRY_BACKOFF_MS = 10;
    private static final long SETTLE_SECONDS = 3;

    /// Bursts before each kill. They open the connections, and load the code of a restarted node.
    private static final int WARM_UP_BURSTS = 40;

    private RegistrationFailoverScenario() {}

    /// Kills each node in turn.
    static void run(MainstayBenchCluster cluster, int rounds)
            throws IOException, InterruptedException {
        System.out.printf("%nnode killed: ms until another node acknowledges a registration%n");
        System.out.printf(
                "%-8s %10s %10s %10s %20s%n",
                "round", "fastest", "median", "slowest", "slowest, no kill");
        int size = cluster.nodes().size();
        for (int round = 0; round < rounds; round++) {
            int victim = round % size;
            int port = cluster.nodes().get((victim + 1) % size).port();
            try (EurekaBenchClient client = new EurekaBenchClient(port)) {
                for (int burst = 0; burst < WARM_UP_BURSTS; burst++) {
                    register(client, "w" + round + "-" + burst, System.nanoTime());
                }
                // Also lets the leaderships be rebalanced.
                TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
                long usualMs = register(client, "u" + round, System.nanoTime()).getLast();
                long killedAtNanos = System.nanoTime();
                cluster.kill(victim);
                List<Long> latencies = register(client, "r" + round, killedAtNanos);
                System.out.printf(
                        "%-8d %,10d %,10d %,10d %,20d%n",
                        round + 1,
                        latencies.getFirst(),
                        latencies.get(latencies.size() / 2),
                        latencies.getLast(),
                        usualMs);
            }
            cluster.restart(victim);
            cluster.awaitFaultTolerant();
        }
    }

    private static List<Long> register(EurekaBenchClient client, String id, long since)
            throws InterruptedException {
        List<Long> latencies = Collections.synchronizedList(new ArrayList<>());
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < SERVICES; i++) {
            String service = "NEXT-" + i;
            clients.add(
                    Thread.ofVirtual()
                            .start(
                                    () -> {
                                        registerWithRetry(client, service, id);
                                        latencies.add((System.nanoTime() - since) / 1_000_000);
                                    }));
        }
        for (Thread thread : clients) {
            thread.join();
        }
        return latencies.stream().sorted().toList();
    }

    private static void registerWithRetry(EurekaBenchClient client, String service, String id) {
        while (true) {
            try {
                client.register(service, id, 3_600);
                return;
            } catch (IOException notYet) {
                try {
                    TimeUnit.MILLISECONDS.sleep(RETRY_BACKOFF_MS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
