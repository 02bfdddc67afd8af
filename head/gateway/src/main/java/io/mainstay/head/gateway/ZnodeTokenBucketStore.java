package io.mainstay.head.gateway;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.gateway.filter.SharedTokenBuckets;
import io.mainstay.platform.Clock;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Stores cluster-wide token buckets as znodes. Each znode holds a token count and the time of that
/// count. A node takes tokens by writing the remainder with a compare-and-set.
final class ZnodeTokenBucketStore implements SharedTokenBuckets {

    private static final long MAX_SKEW_MS = 30_000;
    private static final String ROOT = GatewayZnodes.ROOT + "/limits";

    /// Time for which an unused bucket is kept after it has refilled.
    private static final long IDLE_RETENTION_MS = 600_000;

    private static final int MAX_ATTEMPTS = 20;

    private final Coordination coordination;
    private final Clock clock;

    ZnodeTokenBucketStore(Coordination coordination, Clock clock) {
        this.coordination = coordination;
        this.clock = clock;
    }

    /// @param milliTokens the token count in thousandths
    record Bucket(long milliTokens, long updatedAtMs) {

        byte[] bytes() {
            ByteBuffer all = new FieldWriter(20).number(milliTokens).number(updatedAtMs).finish();
            byte[] bytes = new byte[all.remaining()];
            all.get(bytes);
            return bytes;
        }

        static Bucket of(byte[] bytes) {
            FieldReader in = new FieldReader(ByteBuffer.wrap(bytes));
            return new Bucket(in.number(), in.number());
        }

        /// Returns the bucket refilled up to `nowMs`. Its time moves backwards only after a step of the
        /// clock, and not for the skew between nodes.
        Bucket refilledAt(long nowMs, double rate, long burst) {
            long elapsedMs = Math.max(0, nowMs - updatedAtMs);
            return new Bucket(
                    (long) Math.min(burst * 1_000.0, milliTokens + elapsedMs * rate),
                    updatedAtMs - nowMs > MAX_SKEW_MS ? nowMs : Math.max(updatedAtMs, nowMs));
        }
    }

    @Override
    public CompletableFuture<Long> lease(String key, double rate, long burst, long requested) {
        CompletableFuture<Long> granted = new CompletableFuture<>();
        coordination.sync(
                () -> take(GatewayZnodes.path(ROOT, key), rate, burst, requested, 0, granted),
                _ -> granted.complete(UNAVAILABLE));
        return granted;
    }

    /// A bucket without a znode is full, so the znode must outlive the time that a refill takes.
    static long ttlMs(double rate, long burst) {
        return (long) Math.min(Znode.MAX_TTL_MS, IDLE_RETENTION_MS + burst * 1_000.0 / rate);
    }

    private void take(
            String path,
            double rate,
            long burst,
            long requested,
            int attempts,
            CompletableFuture<Long> granted) {
        Znode znode = coordination.tree().find(path);
        byte[] data = znode == null ? null : znode.data();
        long now = clock.wallMs();
        Bucket bucket =
                data == null
                        ? new Bucket(burst * 1_000, now)
                        : Bucket.of(data).refilledAt(now, rate, burst);
        long taken = Math.min(requested, bucket.milliTokens / 1_000);
        if (taken == 0 || attempts == MAX_ATTEMPTS) {
            granted.complete(attempts == MAX_ATTEMPTS ? UNAVAILABLE : 0L);
            return;
        }
        byte[] remaining =
                new Bucket(bucket.milliTokens - taken * 1_000, bucket.updatedAtMs).bytes();
        ZnodeChange change =
                znode == null
                        ? new ZnodeChange.Create(
                                path,
                                remaining,
                                GatewayZnodes.GATEWAY_ONLY_ACL,
                                CreateMode.TTL,
                                ttlMs(rate, burst))
                        : new ZnodeChange.SetData(path, remaining, znode.version());
        Runnable retry = () -> take(path, rate, burst, requested, attempts + 1, granted);
        coordination.write(
                0,
                0,
                GatewayZnodes.SUPERUSER,
                List.of(change),
                outcome -> {
                    CoordinationError error = GatewayZnodes.firstError(outcome);
                    if (error == null) {
                        granted.complete(taken);
                    } else if (error == CoordinationError.NO_NODE && znode == null) {
                        GatewayZnodes.createRecursively(coordination, ROOT, retry);
                    } else if (error == CoordinationError.BAD_VERSION
                            || error == CoordinationError.NODE_EXISTS
                            || error == CoordinationError.NO_NODE) {
                        // Another node wrote first.
                        coordination.sync(retry, _ -> granted.complete(UNAVAILABLE));
                    } else {
                        granted.complete(UNAVAILABLE);
                    }
                });
    }
}
