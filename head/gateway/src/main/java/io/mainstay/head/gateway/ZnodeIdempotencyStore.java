package io.mainstay.head.gateway;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.IdempotencyStore;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Stores the first response for each idempotency key in a znode with a TTL. The request that
/// creates the znode, on any node of the cluster, is the one sent to the service. Stored responses
/// survive a crash.
///
/// ```
/// /mainstay/gateway/idempotency/<id>   fingerprint | status | count | name value … | body
/// ```
/// Status 0 means that there is no response yet.
final class ZnodeIdempotencyStore implements IdempotencyStore {

    private static final Logger LOG = LoggerFactory.getLogger(ZnodeIdempotencyStore.class);
    private static final String ROOT = GatewayZnodes.ROOT + "/idempotency";
    private static final long POLL_INTERVAL_MS = 50;

    /// No new keys are accepted above this size of the whole znode tree, which is held in memory.
    private static final long MAX_TREE_BYTES = HeapLimit.EXPIRING_ZNODES.value();

    private final Coordination coordination;
    private final Clock clock;

    ZnodeIdempotencyStore(Coordination coordination, Clock clock) {
        this.coordination = coordination;
        this.clock = clock;
    }

    /// The content of a znode.
    record Entry(String fingerprint, @Nullable DirectResponse response) {

        byte[] bytes() {
            DirectResponse stored = response;
            FieldWriter out = new FieldWriter(100 + (stored == null ? 0 : stored.body().length));
            out.text(fingerprint).number(stored == null ? 0 : stored.status());
            if (stored != null) {
                out.number(stored.fields().size());
                stored.fields().forEach((name, value) -> out.text(name).text(value));
                out.bytes(stored.body());
            }
            ByteBuffer all = out.finish();
            byte[] bytes = new byte[all.remaining()];
            all.get(bytes);
            return bytes;
        }

        static Entry of(byte[] bytes) {
            FieldReader in = new FieldReader(ByteBuffer.wrap(bytes));
            String fingerprint = in.text();
            int status = (int) in.number();
            if (status == 0) {
                return new Entry(fingerprint, null);
            }
            HeaderFields fields = new HeaderFields();
            for (int left = in.count(2); left > 0; left--) {
                fields.add(in.text(), in.text());
            }
            return new Entry(fingerprint, new DirectResponse(status, fields, in.bytes()));
        }
    }

    private static String path(String id) {
        return GatewayZnodes.path(ROOT, id);
    }

    @Override
    public CompletableFuture<Claim> claim(String id, String fingerprint, long ttlMs, long waitMs) {
        CompletableFuture<Claim> claim = new CompletableFuture<>();
        if (coordination.tree().dataBytes() > MAX_TREE_BYTES) {
            claim.complete(new Claim.Unknown("too many responses are stored"));
        } else {
            create(id, fingerprint, ttlMs, clock.nanoTime() + waitMs * 1_000_000, claim, true);
        }
        return claim;
    }

    private void create(
            String id,
            String fingerprint,
            long ttlMs,
            long deadlineNanos,
            CompletableFuture<Claim> claim,
            boolean firstAttempt) {
        coordination.write(
                0,
                0,
                GatewayZnodes.SUPERUSER,
                List.of(
                        new ZnodeChange.Create(
                                path(id),
                                new Entry(fingerprint, null).bytes(),
                                GatewayZnodes.GATEWAY_ONLY_ACL,
                                CreateMode.TTL,
                                ttlMs)),
                outcome -> {
                    CoordinationError error = GatewayZnodes.firstError(outcome);
                    if (error == null) {
                        claim.complete(new Claim.First());
                    } else if (error == CoordinationError.NODE_EXISTS) {
                        coordination.sync(
                                () -> pollResponse(id, fingerprint, ttlMs, deadlineNanos, claim),
                                reason -> claim.complete(new Claim.Unknown(reason)));
                    } else if (error == CoordinationError.NO_NODE && firstAttempt) {
                        GatewayZnodes.createRecursively(
                                coordination,
                                ROOT,
                                () -> create(id, fingerprint, ttlMs, deadlineNanos, claim, false));
                    } else {
                        claim.complete(new Claim.Unknown(error.name()));
                    }
                });
    }

    private void pollResponse(
            String id,
            String fingerprint,
            long ttlMs,
            long deadlineNanos,
            CompletableFuture<Claim> claim) {
        Znode znode = coordination.tree().find(path(id));
        byte[] data = znode == null ? null : znode.data();
        if (data == null) {
            // The key was just released.
            create(id, fingerprint, ttlMs, deadlineNanos, claim, false);
            return;
        }
        Entry entry = Entry.of(data);
        if (entry.response != null) {
            claim.complete(new Claim.Completed(entry.fingerprint, entry.response));
        } else if (!entry.fingerprint.equals(fingerprint)
                || deadlineNanos - clock.nanoTime() <= 0) {
            claim.complete(new Claim.InProgress(entry.fingerprint));
        } else {
            Executor delayed =
                    CompletableFuture.delayedExecutor(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
            delayed.execute(() -> pollResponse(id, fingerprint, ttlMs, deadlineNanos, claim));
        }
    }

    @Override
    public void complete(String id, String fingerprint, DirectResponse response) {
        write(
                id,
                new ZnodeChange.SetData(path(id), new Entry(fingerprint, response).bytes(), -1),
                "store the response");
    }

    @Override
    public void release(String id) {
        write(id, new ZnodeChange.Delete(path(id), -1), "release the idempotency key");
    }

    private void write(String id, ZnodeChange change, String action) {
        coordination.write(
                0,
                0,
                GatewayZnodes.SUPERUSER,
                List.of(change),
                outcome -> {
                    CoordinationError error = GatewayZnodes.firstError(outcome);
                    if (error != null) {
                        LOG.warn(
                                "Gateway failed to {} of request {}: {}. Repeats of the request will be rejected as still in progress",
                                action,
                                id,
                                error);
                    }
                });
    }
}
