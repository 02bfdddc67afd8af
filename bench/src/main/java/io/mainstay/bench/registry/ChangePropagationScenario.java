package io.mainstay.bench.registry;

import io.mainstay.bench.changes.ChangeLatencyRecorder;
import io.mainstay.bench.changes.DiscoveryDriver;
import io.mainstay.bench.changes.DiscoveryDriver.Change;
import io.mainstay.bench.changes.EurekaDiscoveryDriver;
import io.mainstay.bench.changes.StreamDiscoveryDriver;
import io.mainstay.bench.changes.ZooKeeperDiscoveryDriver;

import org.HdrHistogram.Histogram;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Measures the time from a change of one service until the first and the last of many subscribers
/// see it.
final class ChangePropagationScenario implements RegistryScenario {

    private static final int LEASE_MS = 1_000;
    private static final long GOAL_MICROS = 100_000;
    private static final int GOAL_SUBSCRIBERS = 1_000;

    /// Above these subscriber counts the load generator would be the bottleneck, because each
    /// subscriber needs two or more threads.
    private static final int MAX_CACHES = 100;

    private static final int MAX_WATCHERS = 1_000;
    private static final int MAX_POLLERS = 1_000;

    private final int changes;
    private final List<Integer> subscriberCounts;

    private final String java;
    private final String benchClasspath;
    private final Path workDirectory;

    /// @param changes the number of changes of each kind, per subscriber count
    /// @param subscriberCounts the subscriber counts to measure
    ChangePropagationScenario(
            String java,
            String benchClasspath,
            Path workDirectory,
            int changes,
            List<Integer> subscriberCounts) {
        this.java = java;
        this.benchClasspath = benchClasspath;
        this.workDirectory = workDirectory;
        this.changes = changes;
        this.subscriberCounts = subscriberCounts;
    }

    @Override
    public String name() {
        return "changes";
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf(
                "%nOne service with 20 instances: ms from a change until the first and the last subscriber see it; up to %d changes of each kind%n"
                        + "in %d rounds. 'kill' closes the connection, with no grace period; 'silence' is measured from the expiry of a %d ms lease.%n",
                changes, rounds, LEASE_MS);
        Path data = Files.createDirectories(workDirectory.resolve("zookeeper"));
        try (RegistryTarget zooKeeper =
                RegistryTarget.startZooKeeper(
                        java, benchClasspath, data, workDirectory.resolve("zookeeper.log"))) {
            for (int subscribers : subscriberCounts) {
                Map<String, ChangeLatencyRecorder> recorders = new LinkedHashMap<>();
                for (int round = 0; round < rounds; round++) {
                    for (RegistryTarget target : targets) {
                        runRound(recorders, target, subscribers, rounds, round);
                    }
                    runRound(recorders, zooKeeper, subscribers, rounds, round);
                }
                recorders.forEach((name, recorder) -> print(subscribers, name, recorder));
            }
        }
    }

    private void runRound(
            Map<String, ChangeLatencyRecorder> recorders,
            RegistryTarget target,
            int subscribers,
            int rounds,
            int round)
            throws Exception {
        String service = "CHANGES-" + subscribers + "-" + round;
        boolean cold = round == 0;
        if (target.streamPort() != 0) {
            try (DiscoveryDriver discovery =
                    new StreamDiscoveryDriver(
                            target.streamPort(), service, subscribers, LEASE_MS)) {
                runRound(recorders, target.name(), discovery, rounds, cold);
            }
        } else if (target.name().equals(RegistryTarget.TUNED_NAME) && subscribers <= MAX_POLLERS) {
            try (DiscoveryDriver discovery =
                    new EurekaDiscoveryDriver(
                            target.port(),
                            service,
                            subscribers,
                            LEASE_MS / 1_000,
                            (id, lease) -> BenchInstance.json(service, id, lease))) {
                runRound(recorders, target.name(), discovery, rounds, cold);
            }
        } else if (target.name().equals("ZooKeeper") && subscribers <= MAX_WATCHERS) {
            boolean raw = subscribers > MAX_CACHES;
            try (DiscoveryDriver discovery =
                    new ZooKeeperDiscoveryDriver(
                            target.port(), service, subscribers, LEASE_MS, raw)) {
                String name = raw ? "ZooKeeper, bare watches" : "ZooKeeper, ServiceCache";
                runRound(recorders, name, discovery, rounds, cold);
            }
        }
    }

    private void runRound(
            Map<String, ChangeLatencyRecorder> recorders,
            String name,
            DiscoveryDriver discovery,
            int rounds,
            boolean cold)
            throws Exception {
        ChangeLatencyRecorder recorder =
                recorders.computeIfAbsent(name, absent -> new ChangeLatencyRecorder());
        if (cold) {
            recorder.measure(discovery, 10, TimeUnit.SECONDS.toNanos(3), false);
        }
        recorder.measure(
                discovery,
                Math.max(1, changes / rounds),
                TimeUnit.SECONDS.toNanos(Math.max(10, 60 / rounds)),
                true);
    }

    private static void print(int subscribers, String name, ChangeLatencyRecorder recorder) {
        System.out.printf(
                "%n%-36s %6s %26s %26s%n",
                "%,d subscribers, %s".formatted(subscribers, name),
                "n",
                "first: p50, p99, max",
                "last: p50, p99, max");
        for (Change change : Change.values()) {
            Histogram first = recorder.first(change);
            if (first.getTotalCount() > 0) {
                System.out.printf(
                        "%-36s %,6d %26s %26s%n",
                        "  " + change.name().toLowerCase(Locale.ROOT),
                        first.getTotalCount(),
                        formatMillis(first),
                        formatMillis(recorder.last(change)));
            }
        }
        if (subscribers == GOAL_SUBSCRIBERS && name.equals("Mainstay")) {
            for (Change change : Change.values()) {
                long p99 = recorder.last(change).getValueAtPercentile(99);
                GoalReporter.print(
                        "the last of 1,000 subscribers sees a "
                                + change.name().toLowerCase(Locale.ROOT)
                                + " within 100 ms at p99",
                        p99 <= GOAL_MICROS,
                        "%.1f ms".formatted(p99 / 1e3));
            }
        }
    }

    private static String formatMillis(Histogram micros) {
        return "%.1f %.1f %.1f"
                .formatted(
                        micros.getValueAtPercentile(50) / 1e3,
                        micros.getValueAtPercentile(99) / 1e3,
                        micros.getMaxValue() / 1e3);
    }
}
