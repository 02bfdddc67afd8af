package io.mainstay.server.objectstore;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Finds the nodes that cannot read what this one uploads, because they have another bucket or prefix,
/// or none. Different URLs can name one bucket, so it asks them to read an object. Thread-safe.
public final class BucketComparison {

    private static final Logger LOG = LoggerFactory.getLogger(BucketComparison.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// @param nonce the content of the object
    @Encoded
    record Probe(String key, long nonce) {}

    /// The response is false only if the node certainly has another place.
    static final RpcMethod<Probe, Boolean> READ =
            new RpcMethod<>(
                    RpcMethod.Numbers.OBJECT_STORE_PROBE,
                    10_000,
                    FieldCodec.of(Probe.class),
                    FieldCodec.FLAG);

    private final @Nullable ObjectStore store;
    private final PeerRpc rpc;
    private final Clock clock;
    private final Executor blocking;
    private final Probe own;
    private final Set<Integer> differing = new ConcurrentSkipListSet<>();
    private final AtomicInteger pendingCalls = new AtomicInteger();
    private volatile boolean isWritten;
    private volatile boolean hasCompared;
    private volatile long comparedNanos;

    /// @param blocking runs the requests to the store
    BucketComparison(
            @Nullable ObjectStore store,
            String cluster,
            PeerRpc rpc,
            Platform platform,
            Executor blocking) {
        this.store = store;
        this.rpc = rpc;
        this.clock = platform.clock();
        this.blocking = blocking;
        this.own =
                new Probe(
                        cluster + "/nodes/" + rpc.transport().self(),
                        platform.random().nextLong(Long.MAX_VALUE));
        rpc.serve(READ, (_, probe, done) -> blocking.execute(() -> done.accept(mayHave(probe))));
    }

    private boolean mayHave(Probe probe) {
        try {
            return store != null
                    && ByteBuffer.wrap(store.get(probe.key, 0, Long.BYTES)).getLong()
                            == probe.nonce;
        } catch (ObjectStore.MissingObjectException | ObjectStore.RejectedException e) {
            return false;
        } catch (IOException unavailable) {
            return true;
        }
    }

    /// Call it periodically while this node has uploaded segments.
    void compareIfDue() {
        ObjectStore target = store;
        boolean isDue = !hasCompared || clock.nanoTime() - comparedNanos >= INTERVAL_NANOS;
        if (target != null
                && isDue
                && !rpc.transport().others().isEmpty()
                && pendingCalls.compareAndSet(0, 1)) {
            blocking.execute(() -> compare(target));
        }
    }

    private void compare(ObjectStore target) {
        try {
            if (!isWritten) {
                target.put(own.key, ByteBuffer.allocate(Long.BYTES).putLong(own.nonce).array());
                isWritten = true;
            }
        } catch (IOException e) {
            LOG.debug("Cannot write {}", own.key, e);
            pendingCalls.set(0);
            return;
        }
        for (int node : rpc.transport().others()) {
            pendingCalls.incrementAndGet();
            rpc.call(
                    node,
                    READ,
                    own,
                    response -> {
                        response.ifPresent(isSame -> record(node, isSame));
                        onCallEnded();
                    });
        }
        onCallEnded();
    }

    private void record(int node, boolean isSame) {
        if (isSame) {
            differing.remove(node);
        } else {
            differing.add(node);
            // The object itself may have been deleted.
            isWritten = false;
        }
    }

    private void onCallEnded() {
        comparedNanos = clock.nanoTime();
        if (pendingCalls.decrementAndGet() == 0) {
            hasCompared = true;
        }
    }

    /// Whether the nodes have been asked, and none is known to differ.
    boolean isShared() {
        return rpc.transport().others().isEmpty() || (hasCompared && differingNodes().isEmpty());
    }

    List<String> differingNodes() {
        return differing.stream()
                .filter(rpc.transport().others()::contains)
                .map(rpc.transport()::displayName)
                .toList();
    }
}
