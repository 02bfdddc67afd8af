package io.mainstay.head.etcd.handler;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.mainstay.common.Result;
import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.kv.api.KvCompare;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvOutcome;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.api.KvWatch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/// Waits for a lock or for leadership, with the keys that etcd's client libraries use for them. Each
/// contender has the key `name/lease`, and the oldest key wins. It watches only its predecessor and
/// its own key, so a release wakes one waiter.
///
/// A call that ends without winning deletes the key that it has created, unless the key was written
/// since. A retry with the same lease writes it, so the late cleanup of an abandoned call cannot
/// release the lock that the retry has won. A retry deletes the key only while it has a
/// predecessor, since the earlier call may hold the lock otherwise.
final class EtcdContender {

    /// The lease of a request that names none.
    private static final long DEFAULT_TTL_MS = 60_000;

    private static final Status EXPIRED =
            Status.UNKNOWN.withDescription("mutex: session is expired");

    private final EtcdCall call;
    private final KvRange queue;
    private final byte[] key;
    private final ObjLongConsumer<KvEntry> onWon;
    private final List<KvWatch> watches = new ArrayList<>();
    private long createRevision;
    private long modRevision;
    private boolean hasWon;

    private EtcdContender(
            EtcdCall call, ByteString name, long lease, ObjLongConsumer<KvEntry> onWon) {
        this.call = call;
        this.queue = queueOf(name);
        this.key =
                name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16))).toByteArray();
        this.onWon = onWon;
    }

    static KvRange queueOf(ByteString name) {
        return KvRange.prefix(name.concat(ByteString.copyFromUtf8("/")).toByteArray());
    }

    static Optional<KvEntry> winner(KvView view, KvRange queue) {
        return view.range(queue).stream().min(Comparator.comparingLong(KvEntry::createRevision));
    }

    static void contend(
            EtcdCall call,
            ByteString name,
            long lease,
            ByteString value,
            ObjLongConsumer<KvEntry> onWon) {
        if (lease == 0) {
            call.store()
                    .grant(
                            KvLeaseTerms.of(0, DEFAULT_TTL_MS),
                            call.then(granted -> contend(call, name, granted.id(), value, onWon)));
            return;
        }
        EtcdContender contender = new EtcdContender(call, name, lease, onWon);
        call.supervise();
        call.store()
                .execute(
                        KvOperation.Put.of(contender.key, value.toByteArray(), lease),
                        result -> call.executeEvenIfEnded(() -> contender.onEnqueued(result)));
    }

    private void onEnqueued(Result<KvOutcome> result) {
        if (result instanceof Result.Applied<KvOutcome>(KvOutcome outcome)) {
            KvEntry own = Objects.requireNonNull(outcome.view().get(key));
            createRevision = own.createRevision();
            modRevision = own.modRevision();
            call.onEnd(this::leave);
        }
        call.execute(() -> check(EtcdErrors.valueOf(result).view()));
    }

    private void check(KvView view) {
        KvEntry own = view.get(key);
        if (own == null || own.createRevision() != createRevision) {
            throw EXPIRED.asRuntimeException();
        }
        Optional<KvEntry> predecessor = predecessorIn(view);
        if (predecessor.isEmpty()) {
            hasWon = true;
            onWon.accept(own, view.revision());
            return;
        }
        for (byte[] watched : List.of(key, predecessor.get().key())) {
            watches.add(
                    EtcdErrors.valueOf(
                            call.store()
                                    .watch(
                                            KvRange.of(watched),
                                            view.revision() + 1,
                                            () -> call.execute(this::poll))));
        }
        poll();
    }

    private void poll() {
        boolean hasMore = false;
        for (KvWatch watch : List.copyOf(watches)) {
            KvWatch.Batch batch = watch.poll(0);
            if (batch.compactedTo() != 0 || !batch.events().isEmpty()) {
                closeWatches();
                call.store().read(call.then(this::check));
                return;
            }
            hasMore |= batch.hasMore();
        }
        if (hasMore) {
            call.execute(this::poll);
        }
    }

    private void closeWatches() {
        watches.forEach(KvWatch::close);
        watches.clear();
    }

    private Optional<KvEntry> predecessorIn(KvView view) {
        return view.range(queue).stream()
                .filter(other -> other.createRevision() < createRevision)
                .max(Comparator.comparingLong(KvEntry::createRevision));
    }

    private void leave() {
        closeWatches();
        if (hasWon) {
            return;
        }
        KvOperation delete = new KvOperation.Delete(KvRange.of(key));
        if (modRevision != createRevision) {
            var isOldest =
                    new KvCompare(
                            queue,
                            KvCompare.Field.CREATE_REVISION,
                            KvCompare.Relation.GREATER,
                            createRevision - 1,
                            new byte[0]);
            delete = new KvOperation.Txn(List.of(isOldest), List.of(), List.of(delete));
        }
        KvCompare isUnchanged = KvCompare.equal(key, KvCompare.Field.MOD_REVISION, modRevision);
        // If this fails, the key goes with its lease.
        call.store()
                .execute(
                        new KvOperation.Txn(List.of(isUnchanged), List.of(delete), List.of()),
                        _ -> {});
    }
}
