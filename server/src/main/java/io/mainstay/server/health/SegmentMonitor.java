package io.mainstay.server.health;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.kernel.group.sealing.SegmentStats;

import java.util.function.Supplier;

/// The metrics and health checks of a node's sealed segments.
public final class SegmentMonitor {
    private SegmentMonitor() {}

    public static void register(
            Supplier<SegmentStats> stats, MetricRegistry metrics, HealthChecks checks) {
        metrics.gauge(
                Metric.of("mainstay.segments.files", "Number of sealed segments"),
                () -> stats.get().files());
        metrics.gauge(
                Metric.of("mainstay.segments.bytes", "Size of all sealed segments"),
                () -> stats.get().bytes());
        metrics.gauge(
                Metric.of(
                        "mainstay.segments.garbage.bytes",
                        "Bytes of released messages known to remain in sealed segments"),
                () -> stats.get().garbageBytes());
        metrics.gauge(
                Metric.of(
                        "mainstay.segments.corrupt",
                        "Number of corrupt sealed segments that are not repaired yet"),
                () -> stats.get().corrupt().size());
        metrics.counter(
                Metric.of(
                        "mainstay.segments.sealed.bytes",
                        "Message bytes moved from the journal to sealed segments"),
                () -> stats.get().sealedBytes());
        metrics.counter(
                Metric.of(
                        "mainstay.segments.rewritten.bytes",
                        "Message bytes copied by the compaction and repair of sealed segments"),
                () -> stats.get().rewrittenBytes());
        metrics.counter(
                Metric.of(
                        "mainstay.segments.scrubbed.bytes",
                        "Bytes of sealed segments that the scrub has verified"),
                () -> stats.get().scrubbedBytes());
        metrics.counter(
                Metric.of(
                        "mainstay.segments.repairs", "Corrupt sealed segments that were repaired"),
                () -> stats.get().repairs());

        checks.addNodeCheck(
                "corrupt-segment",
                "Stored messages are corrupt and not repaired yet",
                "Check the disk. The node repairs them from another replica; without one, delete the affected messages or restore a backup.",
                () -> stats.get().corrupt());
        checks.addNodeCheck(
                "sealing-failed",
                "The journal cannot shrink",
                "Free disk space, or delete the messages that the error names as corrupt.",
                () -> stats.get().sealingErrors());
        checks.addNodeCheck(
                "segment-cleanup-failed",
                "The disk space of deleted messages cannot be freed",
                "Free disk space, and check the disk and the permissions of the data directory.",
                () -> stats.get().cleaningErrors());
    }
}
