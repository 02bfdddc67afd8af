package io.mainstay.head.gateway;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.gateway.filter.Answer;
import io.mainstay.gateway.filter.Replies;
import io.mainstay.gateway.http.Fields;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// First answers as znodes with a time to live: whoever makes the znode sends the request, on whatever node of the cluster, and a crash forgets none of them.
///
/// ```
/// /mainstay/gateway/idempotency/<id>   fingerprint | status | count | name value … | body
/// ```
/// Status 0: there is no answer yet.
final class StoredReplies implements Replies {

    private static final Logger LOG = LoggerFactory.getLogger(StoredReplies.class);
    private static final String ROOT = GatewayNodes.ROOT + "/idempotency";
    private static final long LOOK_MS = 50;

    /// The tree is in memory: what it may take of it together with everything else in there.
    private static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private final Coordination coordination;
    private final Clock clock;

    StoredReplies(Coordination coordination, Clock clock) {
        this.coordination = coordination;
        this.clock = clock;
    }

    /// What a znode holds.
    record Entry(String fingerprint, @Nullable Answer answer) {

        byte[] bytes() {
            Answer known = answer;
            FieldWriter out = new FieldWriter(100 + (known == null ? 0 : known.body().length));
            out.text(fingerprint).number(known == null ? 0 : known.status());
            if (known != null) {
                out.number(known.fields().size());
                known.fields().each((name, value) -> out.text(name).text(value));
                out.bytes(known.body());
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
            Fields fields = new Fields();
            for (int left = in.count(2); left > 0; left--) {
                fields.add(in.text(), in.text());
            }
            return new Entry(fingerprint, new Answer(status, fields, in.bytes()));
        }
    }

    private static String path(String id) {
        return GatewayNodes.path(ROOT, id);
    }

    @Override
    public CompletableFuture<Claim> claim(String id, String fingerprint, long ttlMs, long waitMs) {
        CompletableFuture<Claim> claim = new CompletableFuture<>();
        if (coordination.tree().dataBytes() > MOST_BYTES) {
            claim.complete(new Claim.Unknown("there are too many kept answers"));
        } else {
            create(id, fingerprint, ttlMs, clock.nanoTime() + waitMs * 1_000_000, claim, true);
        }
        return claim;
    }

    private void create(
            String id,
            String fingerprint,
            long ttlMs,
            long untilNanos,
            CompletableFuture<Claim> claim,
            boolean first) {
        coordination.write(
                0,
                0,
                GatewayNodes.OPERATOR,
                List.of(
                        new ZnodeChange.Create(
                                path(id),
                                new Entry(fingerprint, null).bytes(),
                                GatewayNodes.NOBODY,
                                CreateMode.TTL,
                                ttlMs)),
                outcome -> {
                    CoordinationError error = GatewayNodes.error(outcome);
                    if (error == null) {
                        claim.complete(new Claim.First());
                    } else if (error == CoordinationError.NODE_EXISTS) {
                        coordination.sync(
                                () -> look(id, fingerprint, ttlMs, untilNanos, claim),
                                why -> claim.complete(new Claim.Unknown(why)));
                    } else if (error == CoordinationError.NO_NODE && first) {
                        GatewayNodes.makeFolder(
                                coordination,
                                ROOT,
                                () -> create(id, fingerprint, ttlMs, untilNanos, claim, false));
                    } else {
                        claim.complete(new Claim.Unknown(error.name()));
                    }
                });
    }

    private void look(
            String id,
            String fingerprint,
            long ttlMs,
            long untilNanos,
            CompletableFuture<Claim> claim) {
        Znode node = coordination.tree().find(path(id));
        byte[] data = node == null ? null : node.data();
        if (data == null) {
            // It was given free a moment ago.
            create(id, fingerprint, ttlMs, untilNanos, claim, false);
            return;
        }
        Entry entry = Entry.of(data);
        if (entry.answer != null) {
            claim.complete(new Claim.Answered(entry.fingerprint, entry.answer));
        } else if (!entry.fingerprint.equals(fingerprint) || untilNanos - clock.nanoTime() <= 0) {
            claim.complete(new Claim.Running(entry.fingerprint));
        } else {
            Executor later = CompletableFuture.delayedExecutor(LOOK_MS, TimeUnit.MILLISECONDS);
            later.execute(() -> look(id, fingerprint, ttlMs, untilNanos, claim));
        }
    }

    @Override
    public void keep(String id, String fingerprint, Answer answer) {
        write(
                id,
                new ZnodeChange.SetData(path(id), new Entry(fingerprint, answer).bytes(), -1),
                "keep the answer");
    }

    @Override
    public void release(String id) {
        write(id, new ZnodeChange.Delete(path(id), -1), "give the key free");
    }

    private void write(String id, ZnodeChange change, String what) {
        coordination.write(
                0,
                0,
                GatewayNodes.OPERATOR,
                List.of(change),
                outcome -> {
                    CoordinationError error = GatewayNodes.error(outcome);
                    if (error != null) {
                        LOG.warn(
                                "The gateway could not {} of the request {}: {}. Those that repeat it hear that it is still running",
                                what,
                                id,
                                error);
                    }
                });
    }
}
