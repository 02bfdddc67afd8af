package io.mainstay.head.gateway;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.gateway.filter.Budgets;
import io.mainstay.platform.Clock;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Shared buckets as znodes: each holds how full it was, and when. A node takes tokens by writing the rest, if nobody has written in between.
final class StoredBudgets implements Budgets {

    private static final String ROOT = GatewayNodes.ROOT + "/limits";

    /// How long an unused bucket stays after it is full again.
    private static final long IDLE_MS = 600_000;

    private static final int MOST_TRIES = 20;

    private final Coordination coordination;
    private final Clock clock;

    StoredBudgets(Coordination coordination, Clock clock) {
        this.coordination = coordination;
        this.clock = clock;
    }

    /// @param thousandths of tokens
    record Bucket(long thousandths, long atMs) {

        byte[] bytes() {
            ByteBuffer all = new FieldWriter(20).number(thousandths).number(atMs).finish();
            byte[] bytes = new byte[all.remaining()];
            all.get(bytes);
            return bytes;
        }

        static Bucket of(byte[] bytes) {
            FieldReader in = new FieldReader(ByteBuffer.wrap(bytes));
            return new Bucket(in.number(), in.number());
        }

        /// Clocks of nodes differ: time never runs backwards here.
        Bucket at(long nowMs, double rate, long burst) {
            long passed = Math.max(0, nowMs - atMs);
            return new Bucket(
                    (long) Math.min(burst * 1_000.0, thousandths + passed * rate),
                    Math.max(atMs, nowMs));
        }
    }

    @Override
    public CompletableFuture<Long> lease(String key, double rate, long burst, long wanted) {
        CompletableFuture<Long> got = new CompletableFuture<>();
        coordination.sync(
                () -> take(GatewayNodes.path(ROOT, key), rate, burst, wanted, 0, got),
                _ -> got.complete(AWAY));
        return got;
    }

    /// A bucket without a znode is full, so the znode must outlive the time that a refill takes.
    static long ttlMs(double rate, long burst) {
        return (long) Math.min(Znode.MAX_TTL_MS, IDLE_MS + burst * 1_000.0 / rate);
    }

    private void take(
            String path,
            double rate,
            long burst,
            long wanted,
            int tries,
            CompletableFuture<Long> got) {
        Znode node = coordination.tree().find(path);
        byte[] data = node == null ? null : node.data();
        long now = clock.wallMs();
        Bucket bucket =
                data == null
                        ? new Bucket(burst * 1_000, now)
                        : Bucket.of(data).at(now, rate, burst);
        long taken = Math.min(wanted, bucket.thousandths / 1_000);
        if (taken == 0 || tries == MOST_TRIES) {
            got.complete(tries == MOST_TRIES ? AWAY : 0L);
            return;
        }
        byte[] rest = new Bucket(bucket.thousandths - taken * 1_000, bucket.atMs).bytes();
        ZnodeChange change =
                node == null
                        ? new ZnodeChange.Create(
                                path, rest, GatewayNodes.NOBODY, CreateMode.TTL, ttlMs(rate, burst))
                        : new ZnodeChange.SetData(path, rest, node.version());
        Runnable again = () -> take(path, rate, burst, wanted, tries + 1, got);
        coordination.write(
                0,
                0,
                GatewayNodes.OPERATOR,
                List.of(change),
                outcome -> {
                    CoordinationError error = GatewayNodes.error(outcome);
                    if (error == null) {
                        got.complete(taken);
                    } else if (error == CoordinationError.NO_NODE && node == null) {
                        GatewayNodes.makeFolder(coordination, ROOT, again);
                    } else if (error == CoordinationError.BAD_VERSION
                            || error == CoordinationError.NODE_EXISTS
                            || error == CoordinationError.NO_NODE) {
                        // Another node was quicker.
                        coordination.sync(again, _ -> got.complete(AWAY));
                    } else {
                        got.complete(AWAY);
                    }
                });
    }
}
