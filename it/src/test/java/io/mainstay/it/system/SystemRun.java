package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.it.cluster.FaultTimeline;
import io.mainstay.it.cluster.SmallDisk;
import io.mainstay.it.system.check.ExpectedFailures;
import io.mainstay.it.system.check.Violation;
import io.mainstay.it.system.load.LoadCatalog;
import io.mainstay.platform.sim.TestScale;

import org.assertj.core.api.SoftAssertions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs loads at once on three nodes through a seeded schedule of [SystemFault]s, and verifies them.
/// See `docs/internals/system-test.md`.
final class SystemRun {

    private static final long SEED = Long.getLong("mainstay.seed", System.nanoTime());
    private static final Duration MIN_DURATION =
            Duration.ofMinutes(TestScale.ofLong(0, Integer.getInteger("mainstay.minutes", 60)));

    /// Shorter gaps between the successes of a paced client are normal.
    private static final long MIN_GAP_MS = 2_000;

    private final Random random = new Random(SEED);
    private final LoadRate rate;
    private final List<LoadCatalog> entries;
    private final List<SystemFault> faults;

    SystemRun(LoadRate rate, Set<LoadCatalog> loads, Set<SystemFault> faults) {
        this.rate = rate;
        this.entries = select("mainstay.loads", loads);
        this.faults = select("mainstay.faults", faults);
    }

    private static <E extends Enum<E>> List<E> select(String property, Set<E> all) {
        List<E> selected =
                all.stream()
                        .filter(each -> each.name().matches(System.getProperty(property, ".*")))
                        .toList();
        assertThat(selected).as("matches of %s in %s", property, all).isNotEmpty();
        return selected;
    }

    void run(Path directory, Path chart) throws Exception {
        assumeTrue(SmallDisk.isPossible(), "a tmpfs in a mount namespace (unshare)");
        System.out.printf("System test: -Dmainstay.seed=%d, logs in %s%n", SEED, directory);
        try (SystemCluster cluster =
                        new SystemCluster(
                                directory,
                                random.nextInt(SystemCluster.SIZE),
                                faults.contains(SystemFault.CLOCK_STEPS),
                                faults.contains(SystemFault.SLOW_DISK));
                RunningLoads loads = new RunningLoads(rate)) {
            cluster.awaitRecovery();
            loads.start(cluster.context, entries);
            FaultTimeline timeline = new FaultTimeline(loads.lanes(MIN_GAP_MS));
            try (timeline) {
                do {
                    runRound(cluster, loads, timeline);
                } while (timeline.nowMs() < MIN_DURATION.toMillis());
            } finally {
                Files.writeString(chart, timeline.chart("Faults of seed " + SEED));
            }
            verify(cluster, loads);
        }
    }

    private void runRound(SystemCluster cluster, RunningLoads loads, FaultTimeline timeline)
            throws Exception {
        for (SystemFault.Planned next : SystemFault.planRound(faults, cluster.diskNode, random)) {
            System.out.printf(
                    "%tT %s of node %d%n",
                    System.currentTimeMillis(), next.fault(), next.victim() + 1);
            timeline.during(
                    next.fault().name(),
                    () -> {
                        next.fault()
                                .inject(new FaultInjector(cluster, loads, next.victim(), random));
                        cluster.awaitRecovery();
                    });
            loads.awaitProgress();
        }
    }

    private void verify(SystemCluster cluster, RunningLoads loads) throws IOException {
        List<Throwable> failures = new ArrayList<>(loads.stop());
        failures.addAll(loads.verify());
        List<Violation> violations = cluster.context.violations();
        ExpectedFailures expected = ExpectedFailures.checkedIn();
        System.out.println("Successful operations: " + loads.progress());
        summarize(violations.stream().filter(expected::contains))
                .forEach(line -> System.out.println("Expected failure: " + line));

        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(failures).as("failed loads of seed %d", SEED).isEmpty();
        softly.assertThat(summarize(violations.stream().filter(each -> !expected.contains(each))))
                .as("violations of seed %d", SEED)
                .isEmpty();
        softly.assertThat(cluster.fatalLogLines()).as("the nodes' logs").isEmpty();
        if (entries.size() == LoadCatalog.values().length
                && faults.containsAll(EnumSet.complementOf(SystemFault.outages()))) {
            softly.assertThat(expected.missingFrom(violations))
                    .as("fixed defects to remove from expected-failures.txt")
                    .isEmpty();
        }
        softly.assertAll();
    }

    private static List<String> summarize(Stream<Violation> violations) {
        return violations.collect(Collectors.groupingBy(Violation::key)).values().stream()
                .map(
                        same ->
                                "%s, %d times: %s"
                                        .formatted(
                                                same.getFirst().key(),
                                                same.size(),
                                                same.stream()
                                                        .map(Violation::detail)
                                                        .limit(5)
                                                        .toList()))
                .sorted()
                .toList();
    }
}
