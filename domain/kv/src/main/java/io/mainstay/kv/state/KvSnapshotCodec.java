package io.mainstay.kv.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvEvent;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.api.KvLockDelay;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.view.KvState;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The snapshot of all stores.
///
/// ```
/// last serial, base revision, stores: header, entries, leases, lock delays, events (newest first)
/// ```
/// An event has only the entry that it replaced. The reader finds the entry that it wrote by undoing
/// the later events, so that each version is stored once, in the file and in the heap.
final class KvSnapshotCodec {

    static final int VERSION = 1;

    @Encoded
    record StoreHeader(KvStoreId id, long revision, long historyStart) {}

    private static final FieldCodec<StoreHeader> HEADER = FieldCodec.of(StoreHeader.class);
    private static final FieldCodec<KvEntry> ENTRY = FieldCodec.of(KvEntry.class);
    private static final FieldCodec<KvLease> LEASE = FieldCodec.of(KvLease.class);
    private static final FieldCodec<KvLockDelay> DELAY = FieldCodec.of(KvLockDelay.class);

    private KvSnapshotCodec() {}

    static void write(KvState state, StateMachine.SnapshotSink sink) {
        FieldWriter out = new FieldWriter(FieldWriter.TYPICAL_BYTES);
        out.number(state.lastSerial()).number(state.baseRevision()).count(state.stores().size());
        for (KvView view : state.sortedViews()) {
            HEADER.write(out, new StoreHeader(view.id(), view.revision(), view.historyStart()));
            writeAll(view.entries(), ENTRY, out, sink);
            writeAll(view.leases(), LEASE, out, sink);
            writeAll(view.lockDelays(), DELAY, out, sink);
            out.count(view.history().size());
            for (var events = view.history().iterator(true); events.hasNext(); ) {
                KvEvent event = events.next();
                out.number(event.revision()).number(event.timeMs());
                ENTRY.writeNullable(out, event.previous());
                if (event.previous() == null) {
                    out.bytes(event.key());
                }
                sink.writeIfFull(out);
            }
        }
        sink.write(out.finish());
    }

    private static <E extends Weighted> void writeAll(
            CountedTree<E> tree,
            FieldCodec<E> codec,
            FieldWriter out,
            StateMachine.SnapshotSink sink) {
        out.count(tree.size());
        for (E element : tree) {
            codec.write(out, element);
            sink.writeIfFull(out);
        }
    }

    static KvState read(FieldReader in) {
        KvState state = KvState.empty(in.number(), in.number());
        List<KvView> views = in.list(() -> readStore(in));
        CountedTree<KvLease> expiring =
                CountedTree.of(
                        views.stream()
                                .flatMap(view -> view.leases().asList().stream())
                                .filter(lease -> lease.terms().ttlMs() > 0)
                                .sorted(Comparator.comparingLong(KvLease::serial))
                                .toList());
        for (KvView view : views) {
            state = state.with(view, expiring, state.lastSerial());
        }
        return state;
    }

    private static KvView readStore(FieldReader in) {
        StoreHeader header = HEADER.read(in);
        CountedTree<KvEntry> entries = CountedTree.of(ENTRY.readAll(in));
        List<KvLease> leases = in.list(() -> sharingId(LEASE.read(in), header.id()));
        List<KvLockDelay> delays = DELAY.readAll(in);
        List<KvEntry> leased =
                entries.asList().stream()
                        .filter(entry -> entry.lease() != 0)
                        .sorted(Comparator.comparingLong(KvEntry::lease))
                        .toList();
        return new KvView(
                header.id(),
                header.revision(),
                header.historyStart(),
                entries,
                readHistory(in, entries),
                CountedTree.of(leases),
                CountedTree.of(leased),
                CountedTree.of(delays));
    }

    private static KvLease sharingId(KvLease lease, KvStoreId id) {
        return new KvLease(id, lease.serial(), lease.createRevision(), lease.terms());
    }

    private static CountedTree<KvEvent> readHistory(FieldReader in, CountedTree<KvEntry> entries) {
        Map<byte[], KvEvent> nextByKey = new TreeMap<>(Arrays::compareUnsigned);
        List<KvEvent> events = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            long revision = in.number();
            long timeMs = in.number();
            KvEntry previous = ENTRY.readNullable(in);
            byte[] key = previous == null ? in.bytes() : previous.key();
            KvEvent next = nextByKey.get(key);
            KvEntry current =
                    next == null
                            ? entries.find(entry -> Arrays.compareUnsigned(entry.key(), key))
                            : next.previous();
            KvEvent event =
                    new KvEvent(
                            revision,
                            timeMs,
                            current == null ? key : current.key(),
                            current,
                            previous);
            nextByKey.put(event.key(), event);
            events.add(event);
        }
        return CountedTree.of(events.reversed());
    }
}
