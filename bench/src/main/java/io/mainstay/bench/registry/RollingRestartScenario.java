package io.mainstay.bench.registry;

import io.mainstay.bench.changes.RollingRestartDriver;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// Replaces a service instance by instance, and compares the bytes sent to its subscribers with
/// sending a full list for each change.
final class RollingRestartScenario implements RegistryScenario {

    private static final int INSTANCES = 1_000;
    private static final int SUBSCRIBERS = 1_000;
    private static final int GOAL_FACTOR = 10;

    private final int seconds;

    /// @param seconds the duration of the whole rolling restart
    RollingRestartScenario(int seconds) {
        this.seconds = seconds;
    }

    @Override
    public String name() {
        return "rolling";
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf(
                "%nRolling restart of %,d instances in %d s with %,d subscribers: each instance drains, cancels and registers again%n",
                INSTANCES, seconds, SUBSCRIBERS);
        for (RegistryTarget target : targets) {
            if (target.streamPort() != 0) {
                try (RollingRestartDriver restart =
                        new RollingRestartDriver(
                                target.streamPort(), "ROLLING", INSTANCES, SUBSCRIBERS)) {
                    double cpu = target.cpuSeconds();
                    RollingRestartDriver.SubscriberStats stats =
                            restart.run(TimeUnit.SECONDS.toNanos(seconds));
                    print(target, stats, target.cpuSeconds() - cpu);
                }
            }
        }
    }

    private static void print(
            RegistryTarget target, RollingRestartDriver.SubscriberStats stats, double cpu) {
        double bytesPerSubscriber = (double) stats.bytes() / SUBSCRIBERS;
        double fullListPerChange = (double) stats.changes() * stats.fullBytes();
        double fullListPerPush = (double) stats.updates() / SUBSCRIBERS * stats.fullBytes();
        System.out.printf(
                "%s: %,d changes; per subscriber: %.0f pushes with %.0f instances, %,.0f bytes%n",
                target.name(),
                stats.changes(),
                (double) stats.updates() / SUBSCRIBERS,
                (double) stats.entries() / SUBSCRIBERS,
                bytesPerSubscriber);
        System.out.printf(
                "total %,.1f MB; the last subscriber received the last change %.1f ms after its ack; server CPU %.1f s%n",
                stats.bytes() / 1e6, stats.lastChangeLagNanos() / 1e6, cpu);
        System.out.printf(
                "a full list is %,d bytes: one per change would be %,.0f bytes (%.0f times), one per push %,.0f (%.0f times)%n",
                stats.fullBytes(),
                fullListPerChange,
                fullListPerChange / bytesPerSubscriber,
                fullListPerPush,
                fullListPerPush / bytesPerSubscriber);
        GoalReporter.print(
                "at most a tenth of the bytes of one full list per push",
                fullListPerPush / bytesPerSubscriber >= GOAL_FACTOR,
                "1/%.0f".formatted(fullListPerPush / bytesPerSubscriber));
    }
}
