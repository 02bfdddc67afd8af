package io.mainstay.bench.registry;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Registers instances with a 3 s lease and a heartbeat every second, then stops the heartbeats of
/// some. Measures when the server evicts those, and whether it evicts any others.
final class LeaseExpiryScenario implements RegistryScenario {

    private static final String APP = "LEASE";
    private static final int INSTANCES = 50;
    private static final int EXPIRING = 5;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(120);

    @Override
    public String name() {
        return "lease";
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf(
                "%n%d instances with a 3 s lease send a heartbeat every second, then %d of them stop: seconds from the last heartbeat until they"
                        + " are evicted%n",
                INSTANCES, EXPIRING);
        System.out.printf("%-24s %8s %8s %18s%n", "server", "first", "last", "wrongly evicted");
        for (RegistryTarget target : RegistryScenario.registries(targets)) {
            measure(target);
        }
    }

    private static void measure(RegistryTarget target) throws Exception {
        try (EurekaBenchClient client = new EurekaBenchClient(target.port())) {
            client.registerAll(APP, 0, INSTANCES, 3);
            renewFor(client, TimeUnit.SECONDS.toNanos(5));
            Map<Integer, Long> lastHeartbeat = new TreeMap<>();
            for (int i = 0; i < EXPIRING; i++) {
                client.renew(APP, "i" + i);
                lastHeartbeat.put(i, System.nanoTime());
                TimeUnit.MILLISECONDS.sleep(130);
            }
            double first = Double.MAX_VALUE;
            double last = 0;
            int wronglyEvicted = 0;
            long start = System.nanoTime();
            long nextRenewal = start;
            while (!lastHeartbeat.isEmpty() && System.nanoTime() - start < TIMEOUT_NANOS) {
                if (System.nanoTime() >= nextRenewal) {
                    wronglyEvicted += renewAll(client, EXPIRING);
                    nextRenewal += TimeUnit.SECONDS.toNanos(1);
                }
                String listing = client.get("/" + APP);
                long now = System.nanoTime();
                for (var entry : Map.copyOf(lastHeartbeat).entrySet()) {
                    if (!listing.contains("\"i" + entry.getKey() + "\"")) {
                        lastHeartbeat.remove(entry.getKey());
                        double after = (now - entry.getValue()) / 1e9;
                        first = Math.min(first, after);
                        last = Math.max(last, after);
                    }
                }
                TimeUnit.MILLISECONDS.sleep(20);
            }
            System.out.printf(
                    "%-24s %8.2f %8s %18d%n",
                    target.name(),
                    first,
                    lastHeartbeat.isEmpty()
                            ? "%.2f".formatted(last)
                            : "> " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS),
                    wronglyEvicted);
        }
    }

    private static void renewFor(EurekaBenchClient client, long nanos) throws Exception {
        long start = System.nanoTime();
        while (System.nanoTime() - start < nanos) {
            renewAll(client, 0);
            TimeUnit.MILLISECONDS.sleep(700);
        }
    }

    /// Sends a heartbeat for every instance from `first` on. Returns how many were unknown to the
    /// server.
    private static int renewAll(EurekaBenchClient client, int first) throws Exception {
        int unknown = 0;
        for (int i = first; i < INSTANCES; i++) {
            if (client.renew(APP, "i" + i) == 404) {
                unknown++;
                client.register(APP, "i" + i, 3);
            }
        }
        return unknown;
    }
}
