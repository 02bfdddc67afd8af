package io.mainstay.registry.shard;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.RpcMethod;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/// Tells all nodes while this one has no room for more instances. A registration through any node
/// may grow its replicas and its cache. Thread-safe.
final class FullNodeTracker {
    private static final long REPORT_NANOS = Duration.ofMillis(500).toNanos();
    private static final long EXPIRY_NANOS = Duration.ofSeconds(2).toNanos();

    @Encoded
    record FullReport(String reason) {}

    static final RpcMethod<FullReport, Boolean> REPORT =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_FULL,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(FullReport.class),
                    RpcMethod.ACK);

    private record Received(String message, long atNanos) {}

    private final ShardContext context;
    private volatile @Nullable Received last;
    private long nextReportAt;

    FullNodeTracker(ShardContext context) {
        this.context = context;
        this.nextReportAt = context.nanoTime();
        context.rpc()
                .serve(
                        REPORT,
                        (node, report, done) -> {
                            last =
                                    new Received(
                                            "on %s, %s"
                                                    .formatted(
                                                            context.rpc()
                                                                    .transport()
                                                                    .displayName(node),
                                                            report.reason),
                                            context.nanoTime());
                            done.accept(true);
                        });
    }

    /// Call it from one thread.
    ///
    /// @param reason null if this node has room
    void tick(@Nullable String reason) {
        if (reason != null && context.nanoTime() - nextReportAt >= 0) {
            nextReportAt = context.nanoTime() + REPORT_NANOS;
            context.rpc().callAll(REPORT, new FullReport(reason), _ -> {});
        }
    }

    /// Returns why the registry must not grow, or null.
    @Nullable String excess() {
        return last instanceof Received report && context.nanoTime() - report.atNanos < EXPIRY_NANOS
                ? report.message
                : null;
    }
}
