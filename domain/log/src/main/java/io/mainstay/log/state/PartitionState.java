package io.mainstay.log.state;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.log.api.AppendOutcome;
import io.mainstay.log.api.AppendOutcome.Duplicate;
import io.mainstay.log.api.AppendOutcome.Reason;
import io.mainstay.log.api.AppendOutcome.Refused;
import io.mainstay.log.api.AppendOutcome.Stored;
import io.mainstay.log.api.PartitionProducers.Known;
import io.mainstay.log.command.BatchHeader;
import io.mainstay.log.command.LogCommand.Append;
import io.mainstay.log.command.LogCommand.CheckedAppend;
import io.mainstay.log.command.LogCommand.Compacted;
import io.mainstay.log.command.LogCommand.Rewrite;
import io.mainstay.log.command.LogCommand.SequenceCheck;
import io.mainstay.log.command.LogCommand.TransactionEnd;
import io.mainstay.log.view.Aborted;
import io.mainstay.log.view.AbortedTransactions;
import io.mainstay.log.view.Compaction;
import io.mainstay.log.view.IndexBlock;
import io.mainstay.log.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/// One partition: which offsets there are, and who wrote them. Apply thread only.
final class PartitionState {

    /// A producer that wrote nothing for so long is forgotten, unless it has a transaction open: Kafka's default.
    static final long PRODUCER_MS = 24L * 60 * 60 * 1000;

    /// How often it is looked for such producers.
    private static final long SWEEP_MS = 10L * 60 * 1000;

    /// Version of the snapshot since which partitions have an older part.
    static final int WITH_COMPACTION = 2;

    /// Version of the snapshot since which producers have the number of their last marker.
    static final int WITH_TRANSACTION_NUMBERS = 3;

    final long id;
    private final BlockStore store;
    private final BatchIndex index;

    /// Of a compacted topic.
    private final CompactedPart older;

    private final TreeMap<Long, ProducerState> producers = new TreeMap<>();

    /// Where open transactions begin.
    private final TreeSet<Long> opened = new TreeSet<>();

    private AbortedTransactions aborted = AbortedTransactions.NONE;

    /// Blocks of both parts for readers, and what they were made of.
    private IndexBlock[] joined = {};

    private IndexBlock @Nullable [] joinedRecent;
    private IndexBlock @Nullable [] joinedOlder;

    private long start;
    private long end;
    private long sweptMs;
    private long[] epochs = {};

    PartitionState(long id, BlockStore store) {
        this.id = id;
        this.store = store;
        this.index = new BatchIndex(store);
        this.older = new CompactedPart(store);
    }

    AppendOutcome append(long timeMs, Append append) {
        AppendOutcome other =
                append.header().hasProducer()
                        ? ofProducer(timeMs, append, SequenceCheck.ANY_START)
                        : null;
        return other != null ? other : store(timeMs, append);
    }

    /// @param checked its batch has a producer
    AppendOutcome append(long timeMs, CheckedAppend checked) {
        Append append = checked.append();
        long producerId = append.header().producerId();
        sweep(timeMs);
        AppendOutcome other = ProducerChecks.rejection(producers.get(producerId), checked, start);
        if (other == null) {
            other = ofProducer(timeMs, append, checked.check());
        }
        if (other != null) {
            return other;
        }
        ProducerState producer = producers.get(producerId);
        if (producer != null && append.end() != TransactionEnd.NONE) {
            producer.lastMarker = Math.max(producer.lastMarker, checked.transaction());
        }
        return store(timeMs, append);
    }

    private AppendOutcome store(long timeMs, Append append) {
        BatchHeader header = append.header();
        long base = end;
        int newest = epochs.length == 0 ? -1 : (int) epochs[epochs.length - 2];
        if (append.leaderEpoch() > newest) {
            epochs = Arrays.copyOf(epochs, epochs.length + 2);
            epochs[epochs.length - 2] = append.leaderEpoch();
            epochs[epochs.length - 1] = base;
        }
        index.add(
                base,
                header,
                append.address(),
                append.bytes(),
                header.newestMs() < 0 ? timeMs : header.newestMs());
        end = base + header.lastOffsetDelta() + 1;
        return new Stored(base, start);
    }

    /// Notes what the batch says of its producer; the answer if it is not to be stored.
    private @Nullable AppendOutcome ofProducer(long timeMs, Append append, SequenceCheck check) {
        sweep(timeMs);
        BatchHeader header = append.header();
        ProducerState producer = producers.get(header.producerId());
        if (producer == null) {
            producer = new ProducerState(header.producerId());
        }
        if (append.end() != TransactionEnd.NONE) {
            if (header.producerEpoch() < producer.epoch) {
                return old(header, producer);
            }
            producer.enter(header.producerEpoch());
            if (append.end() == TransactionEnd.ABORT && producer.openedAt >= 0) {
                aborted = aborted.with(new Aborted(producer.id, producer.openedAt, end));
            }
            opened.remove(producer.openedAt);
            producer.openedAt = -1;
        } else {
            boolean numbered = check != SequenceCheck.NONE;
            Long before = numbered ? producer.duplicateOf(header) : null;
            if (before != null) {
                return new Duplicate(before, start);
            }
            switch (numbered ? producer.order(header) : ProducerState.Order.NEXT) {
                case OLD_PRODUCER -> {
                    return old(header, producer);
                }
                case GAP -> {
                    return new Refused(
                            Reason.SEQUENCE_GAP,
                            "producer %d sent record %d, which is not the next one"
                                    .formatted(header.producerId(), header.sequence()));
                }
                case NEXT -> {
                    producer.add(header, end);
                    if (producer.openedAt == end) {
                        opened.add(end);
                    }
                }
            }
        }
        producer.lastMs = timeMs;
        producers.put(producer.id, producer);
        return null;
    }

    private static Refused old(BatchHeader header, ProducerState producer) {
        return new Refused(
                Reason.OLD_PRODUCER,
                "producer %d is at epoch %d, the batch is of %d"
                        .formatted(header.producerId(), producer.epoch, header.producerEpoch()));
    }

    private void sweep(long timeMs) {
        if (timeMs - sweptMs >= SWEEP_MS) {
            sweptMs = timeMs;
            producers
                    .values()
                    .removeIf(
                            producer ->
                                    producer.openedAt < 0
                                            && timeMs - producer.lastMs >= PRODUCER_MS);
        }
    }

    /// @param from beyond the end: everything goes
    void truncate(long from) {
        long to = Math.min(from, end);
        if (to > start) {
            older.cut(start, to);
            if (to > older.end()) {
                index.cut(Math.max(start, older.end()), to);
            }
            start = to;
            aborted = aborted.from(to);
        }
    }

    /// @return whether its pass goes on
    boolean rewrite(Rewrite batch) {
        return older.add(batch);
    }

    /// @return whether it took effect
    boolean compacted(Compacted done) {
        long before = Math.max(start, older.end());
        if (done.start() != start || done.end() > end || !older.finish(done)) {
            return false;
        }
        index.cut(before, done.end());
        // Their records are gone, and so is the mark of their end.
        aborted = aborted.from(done.end());
        return true;
    }

    long start() {
        return start;
    }

    List<Known> producers() {
        return producers.values().stream().map(ProducerState::known).toList();
    }

    // --- bodies: see [StateMachine] ------------------------------------------------------------

    long lowestAddress() {
        return Math.min(index.lowestAddress(), older.lowestAddress());
    }

    void bodies(long from, long to, PayloadSink sink) {
        older.bodies(start, from, to, sink);
        index.bodies(Math.max(start, older.end()), from, to, sink);
    }

    long bodyBytes() {
        return index.bytes()
                + index.batches() * StateMachine.PAYLOAD_OVERHEAD_BYTES
                + older.bodyBytes(StateMachine.PAYLOAD_OVERHEAD_BYTES);
    }

    void handles(LongConsumer each) {
        older.handles(each);
        index.handles(each);
    }

    void drop() {
        older.drop();
        index.drop();
    }

    // -------------------------------------------------------------------------------------------

    PartitionView view() {
        IndexBlock tail = index.tail();
        return new PartitionView(
                id,
                start,
                end,
                opened.isEmpty() ? end : Math.max(start, opened.first()),
                new Compaction(older.pass(), older.end(), older.bytes(), index.bytes()),
                epochs,
                aborted,
                shownFull(),
                tail == null ? null : tail.from(older.end()),
                store);
    }

    /// Full blocks of both parts. What is in the older part may stand in the first of the others, too, and is hidden there.
    private IndexBlock[] shownFull() {
        IndexBlock[] recent = index.full();
        if (older.end() == 0) {
            return recent;
        }
        if (recent != joinedRecent || older.blocks() != joinedOlder) {
            joinedRecent = recent;
            joinedOlder = older.blocks();
            joined = Arrays.copyOf(joinedOlder, joinedOlder.length + recent.length);
            for (int i = 0; i < recent.length; i++) {
                joined[joinedOlder.length + i] = recent[i].from(older.end());
            }
        }
        return joined;
    }

    boolean hasTransactionNumbers() {
        return producers.values().stream().anyMatch(producer -> producer.lastMarker != 0);
    }

    void write(int version, Longs out, boolean named) {
        out.put(id);
        out.put(start);
        out.put(end);
        out.put(sweptMs);
        out.put(epochs.length);
        out.put(epochs, epochs.length);
        out.put(aborted.size());
        for (Aborted one : aborted) {
            out.put(one.producerId());
            out.put(one.firstOffset());
            out.put(one.lastOffset());
        }
        out.put(producers.size());
        producers.values().forEach(producer -> producer.write(version, out));
        index.write(out, named);
        older.write(out, named);
    }

    static PartitionState read(int version, ByteBuffer in, BlockStore store) {
        PartitionState state = new PartitionState(in.getLong(), store);
        state.start = in.getLong();
        state.end = in.getLong();
        state.sweptMs = in.getLong();
        state.epochs = new long[(int) in.getLong()];
        for (int i = 0; i < state.epochs.length; i++) {
            state.epochs[i] = in.getLong();
        }
        for (long left = in.getLong(); left > 0; left--) {
            state.aborted =
                    state.aborted.with(new Aborted(in.getLong(), in.getLong(), in.getLong()));
        }
        for (long left = in.getLong(); left > 0; left--) {
            ProducerState producer = ProducerState.read(version, in);
            state.producers.put(producer.id, producer);
            if (producer.openedAt >= 0) {
                state.opened.add(producer.openedAt);
            }
        }
        state.index.read(in);
        if (version >= WITH_COMPACTION) {
            state.older.read(in);
        }
        return state;
    }
}
