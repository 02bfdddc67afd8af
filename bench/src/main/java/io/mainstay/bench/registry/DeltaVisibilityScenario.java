package io.mainstay.bench.registry;

import org.HdrHistogram.Histogram;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Measures the time from the ack of a registration to the first `/apps/delta` response that
/// contains it, for a client that polls continuously.
final class DeltaVisibilityScenario implements RegistryScenario {

    private static final int CHANGES = 100;
    private static final long TIMEOUT_SECONDS = 120;

    @Override
    public String name() {
        return "change";
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf(
                "%n%d registrations: milliseconds until they appear in a delta, polled every 5 ms%n",
                CHANGES);
        System.out.printf("%-24s %10s %10s %10s%n", "server", "p50", "p99", "max");
        for (RegistryTarget target : RegistryScenario.registries(targets)) {
            Histogram latencies = measure(target);
            System.out.printf(
                    "%-24s %10.1f %10.1f %10.1f%n",
                    target.name(),
                    latencies.getValueAtPercentile(50) / 1e3,
                    latencies.getValueAtPercentile(99) / 1e3,
                    latencies.getMaxValue() / 1e3);
        }
    }

    private static Histogram measure(RegistryTarget target) throws Exception {
        SplittableRandom random = new SplittableRandom(7);
        Histogram microseconds = new Histogram(3);
        Map<String, Long> acknowledged = new LinkedHashMap<>();
        try (EurekaBenchClient client = new EurekaBenchClient(target.port())) {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            long nextChange = System.nanoTime();
            int registered = 0;
            while (registered < CHANGES || !acknowledged.isEmpty()) {
                if (System.nanoTime() > deadline) {
                    throw new InvalidRunException(
                            target.name()
                                    + " timed out before its delta contained "
                                    + acknowledged.keySet());
                }
                if (registered < CHANGES && System.nanoTime() >= nextChange) {
                    String id = "change-" + registered++ + "-";
                    client.register("CHANGE", id, 3600);
                    acknowledged.put(id, System.nanoTime());
                    nextChange += random.nextLong(TimeUnit.MILLISECONDS.toNanos(200));
                }
                String delta = client.get("/delta");
                long now = System.nanoTime();
                acknowledged
                        .entrySet()
                        .removeIf(
                                change -> {
                                    boolean visible = delta.contains(change.getKey());
                                    if (visible) {
                                        microseconds.recordValue((now - change.getValue()) / 1000);
                                    }
                                    return visible;
                                });
                TimeUnit.MILLISECONDS.sleep(5);
            }
        }
        return microseconds;
    }
}
