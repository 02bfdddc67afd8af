package io.mainstay.topics.state;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.common.StoredInput;
import io.mainstay.common.StoredLength;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.AppendedBatch.Duplicate;
import io.mainstay.topics.api.AppendedBatch.Stored;
import io.mainstay.topics.api.PartitionProducers.ActiveProducer;
import io.mainstay.topics.api.ProducerExpiration;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.PartitionCommand.Append;
import io.mainstay.topics.command.PartitionCommand.CheckedAppend;
import io.mainstay.topics.command.PartitionCommand.Defer;
import io.mainstay.topics.command.PartitionCommand.FinishCompaction;
import io.mainstay.topics.command.PartitionCommand.Rewrite;
import io.mainstay.topics.command.PartitionCommand.SequenceCheck;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.view.AbortedTransactionEntry;
import io.mainstay.topics.view.AbortedTransactions;
import io.mainstay.topics.view.CompactionProgress;
import io.mainstay.topics.view.IndexBlock;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/// The replicated state of one partition: its offset index, producers, transactions and leader
/// epochs. Apply thread only.
final class PartitionState {

    /// A producer that has not written for this long expires, unless it has an open transaction;
    /// Kafka's default.
    static final long PRODUCER_EXPIRATION_MS = ProducerExpiration.MAX_MS;

    private static final int ABORTED_TRANSACTION_BYTES = 56;

    private static final long EXPIRATION_CHECK_INTERVAL_MS = 10L * 60 * 1000;

    /// The first snapshot version with a compacted prefix.
    private static final int WITH_COMPACTION = 2;

    /// The first snapshot version with the number of each producer's last marker.
    static final int WITH_TRANSACTION_NUMBERS = 3;

    final long id;
    private final BlockStore store;
    private final BatchIndex index;

    /// Empty unless the topic is compacted.
    private final CompactedPrefix compactedPrefix;

    private final TreeMap<Long, ProducerState> producers = new TreeMap<>();

    /// The first offset of each open transaction.
    private final TreeSet<Long> openTransactionOffsets = new TreeSet<>();

    private AbortedTransactions aborted = AbortedTransactions.NONE;

    /// The cached concatenation of compacted and recent blocks for readers, and the two arrays that
    /// it was built from.
    private IndexBlock[] joined = {};

    private IndexBlock @Nullable [] joinedRecent;
    private IndexBlock @Nullable [] joinedCompacted;

    private long start;
    private long end;
    private long lastExpirationCheckMs;
    private long[] epochs = {};

    PartitionState(long id, BlockStore store) {
        this.id = id;
        this.store = store;
        this.index = new BatchIndex(store);
        this.compactedPrefix = new CompactedPrefix(store);
    }

    Result<AppendedBatch> append(long timeMs, Append append) {
        Result<AppendedBatch> earlyOutcome =
                append.header().hasProducer()
                        ? updateProducer(timeMs, append, SequenceCheck.ANY_START, end)
                        : null;
        return earlyOutcome != null ? earlyOutcome : store(timeMs, append);
    }

    /// @param checked its batch must have a producer id
    Result<AppendedBatch> append(long timeMs, CheckedAppend checked) {
        Append append = checked.append();
        long producerId = append.header().producerId();
        Result<AppendedBatch> earlyOutcome = admit(timeMs, checked, end);
        if (earlyOutcome != null) {
            return earlyOutcome;
        }
        ProducerState producer = producers.get(producerId);
        if (producer != null && append.end() != TransactionEnd.NONE) {
            producer.lastMarker = Math.max(producer.lastMarker, checked.transaction());
        }
        return store(timeMs, append);
    }

    /// Consumes the sequence numbers of a batch with held records. Returns the outcome if it must not
    /// be stored.
    @Nullable Result<AppendedBatch> admit(long timeMs, Defer defer) {
        Append original = new Append(id, 0, TransactionEnd.NONE, 0, 0, defer.header());
        return defer.header().hasProducer()
                ? admit(timeMs, new CheckedAppend(original, 0, defer.check()), -1)
                : null;
    }

    private @Nullable Result<AppendedBatch> admit(
            long timeMs, CheckedAppend checked, long baseOffset) {
        expireProducers(timeMs);
        ProducerState producer = producers.get(checked.append().header().producerId());
        Result<AppendedBatch> overtaken = OvertakenAppendGuard.rejection(producer, checked, start);
        return overtaken != null
                ? overtaken
                : updateProducer(timeMs, checked.append(), checked.check(), baseOffset);
    }

    /// Appends a batch without checking its producer.
    Result<AppendedBatch> store(long timeMs, Append append) {
        BatchHeader header = append.header();
        long base = end;
        int latestEpoch = epochs.length == 0 ? -1 : (int) epochs[epochs.length - 2];
        if (append.leaderEpoch() > latestEpoch) {
            epochs = Arrays.copyOf(epochs, epochs.length + 2);
            epochs[epochs.length - 2] = append.leaderEpoch();
            epochs[epochs.length - 1] = base;
        }
        index.add(
                base,
                header,
                append.address(),
                append.bytes(),
                header.maxTimestampMs() < 0 ? timeMs : header.maxTimestampMs());
        end = base + header.lastOffsetDelta() + 1;
        return new Result.Applied<>(new Stored(base, start));
    }

    /// Updates the producer's state from a batch. Returns the outcome if the batch must not be
    /// stored, otherwise `null`.
    private @Nullable Result<AppendedBatch> updateProducer(
            long timeMs, Append append, SequenceCheck check, long baseOffset) {
        expireProducers(timeMs);
        BatchHeader header = append.header();
        ProducerState producer = producers.get(header.producerId());
        if (producer == null) {
            producer = new ProducerState(header.producerId());
        }
        if (append.end() != TransactionEnd.NONE) {
            if (header.producerEpoch() < producer.epoch) {
                return fenced(header, producer);
            }
            producer.updateEpoch(header.producerEpoch());
            if (append.end() == TransactionEnd.ABORT && producer.transactionStartOffset >= 0) {
                aborted =
                        aborted.with(
                                new AbortedTransactionEntry(
                                        producer.id, producer.transactionStartOffset, end));
            }
            openTransactionOffsets.remove(producer.transactionStartOffset);
            producer.transactionStartOffset = -1;
        } else {
            boolean checksSequence = check != SequenceCheck.NONE;
            Long before = checksSequence ? producer.duplicateOf(header) : null;
            if (before != null) {
                return new Result.Applied<>(new Duplicate(before, start));
            }
            switch (checksSequence ? producer.order(header) : ProducerState.Order.NEXT) {
                case FENCED -> {
                    return fenced(header, producer);
                }
                case GAP -> {
                    return new Rejected<>(
                            AppendError.SEQUENCE_GAP,
                            "Out-of-order sequence for producer %d: %d is not the next sequence number"
                                    .formatted(header.producerId(), header.sequence()));
                }
                case NEXT -> {
                    producer.add(header, baseOffset);
                    if (producer.transactionStartOffset == end) {
                        openTransactionOffsets.add(end);
                    }
                }
            }
        }
        producer.lastWriteMs = timeMs;
        producers.put(producer.id, producer);
        return null;
    }

    private static Rejected<AppendedBatch> fenced(BatchHeader header, ProducerState producer) {
        return new Rejected<>(
                AppendError.PRODUCER_FENCED,
                "Producer %d is fenced: its current epoch is %d, but the batch has epoch %d"
                        .formatted(header.producerId(), producer.epoch, header.producerEpoch()));
    }

    private void expireProducers(long timeMs) {
        if (timeMs - lastExpirationCheckMs >= EXPIRATION_CHECK_INTERVAL_MS) {
            lastExpirationCheckMs = timeMs;
            expireProducers(timeMs, PRODUCER_EXPIRATION_MS);
        }
    }

    /// Moves the log end past the offsets of records that a power failure may have lost. Their producers
    /// continue with later sequence numbers.
    void skipOffsets(int count) {
        end += count;
        allowSequenceGaps();
    }

    void allowSequenceGaps() {
        producers.values().forEach(ProducerState::allowGap);
    }

    /// @return whether a producer expired
    boolean expireProducers(long timeMs, long idleMs) {
        return producers
                .values()
                .removeIf(
                        producer ->
                                producer.transactionStartOffset < 0
                                        && timeMs - producer.lastWriteMs >= idleMs);
    }

    /// Returns the oldest last write of a producer that can expire; `Long.MAX_VALUE` if there is none.
    long oldestProducerWriteMs() {
        return producers.values().stream()
                .filter(producer -> producer.transactionStartOffset < 0)
                .mapToLong(producer -> producer.lastWriteMs)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// Estimates the heap of the producers and their aborted transactions.
    long producerBytes() {
        return (long) producers.size() * ProducerState.HEAP_BYTES
                + (long) aborted.size() * ABORTED_TRANSACTION_BYTES;
    }

    /// @param from a value beyond the log end offset deletes all records
    void truncate(long from) {
        long to = Math.min(from, end);
        if (to > start) {
            compactedPrefix.truncateBefore(start, to);
            if (to > compactedPrefix.end()) {
                index.truncateBefore(Math.max(start, compactedPrefix.end()), to);
            }
            start = to;
            aborted = aborted.from(to);
        }
    }

    /// @return false if the batch's compaction pass was aborted or superseded
    boolean rewrite(Rewrite batch) {
        return compactedPrefix.add(batch);
    }

    /// @return whether the pass took effect
    boolean finishCompaction(FinishCompaction command) {
        long before = Math.max(start, compactedPrefix.end());
        if (command.start() != start || command.end() > end || !compactedPrefix.finish(command)) {
            return false;
        }
        index.truncateBefore(before, command.end());
        // Compaction removed the records and markers of these transactions.
        aborted = aborted.from(command.end());
        return true;
    }

    long start() {
        return start;
    }

    List<ActiveProducer> producers() {
        return producers.values().stream().map(ProducerState::describe).toList();
    }

    // --- payloads: see [StateMachine] ----------------------------------------------------------

    long lowestAddress() {
        return Math.min(index.lowestAddress(), compactedPrefix.lowestAddress());
    }

    void forEachPayload(long from, long to, PayloadSink sink) {
        compactedPrefix.forEachPayload(start, from, to, sink);
        index.forEachPayload(Math.max(start, compactedPrefix.end()), from, to, sink);
    }

    long payloadBytes() {
        return index.bytes()
                + index.batches() * StateMachine.PAYLOAD_OVERHEAD_BYTES
                + compactedPrefix.payloadBytes(StateMachine.PAYLOAD_OVERHEAD_BYTES);
    }

    void forEachHandle(LongConsumer each) {
        compactedPrefix.forEachHandle(each);
        index.forEachHandle(each);
    }

    void drop() {
        compactedPrefix.drop();
        index.drop();
    }

    // -------------------------------------------------------------------------------------------

    PartitionView view() {
        IndexBlock tail = index.tail();
        return new PartitionView(
                id,
                start,
                end,
                openTransactionOffsets.isEmpty()
                        ? end
                        : Math.max(start, openTransactionOffsets.first()),
                new CompactionProgress(
                        compactedPrefix.pass(),
                        compactedPrefix.end(),
                        compactedPrefix.bytes(),
                        index.bytes()),
                epochs,
                aborted,
                publishedFullBlocks(),
                tail == null ? null : tail.from(compactedPrefix.end()),
                store);
    }

    /// Returns the full blocks of the compacted prefix and of the recent index. The first recent
    /// block may overlap the prefix; the overlap is hidden there.
    private IndexBlock[] publishedFullBlocks() {
        IndexBlock[] recent = index.full();
        if (compactedPrefix.end() == 0) {
            return recent;
        }
        if (recent != joinedRecent || compactedPrefix.blocks() != joinedCompacted) {
            joinedRecent = recent;
            joinedCompacted = compactedPrefix.blocks();
            joined = Arrays.copyOf(joinedCompacted, joinedCompacted.length + recent.length);
            for (int i = 0; i < recent.length; i++) {
                joined[joinedCompacted.length + i] = recent[i].from(compactedPrefix.end());
            }
        }
        return joined;
    }

    void write(SnapshotLongWriter out, boolean withHandles) {
        out.put(id);
        out.put(start);
        out.put(end);
        out.put(lastExpirationCheckMs);
        out.put(epochs.length);
        out.put(epochs, epochs.length);
        out.put(aborted.size());
        for (AbortedTransactionEntry transaction : aborted) {
            out.put(transaction.producerId());
            out.put(transaction.firstOffset());
            out.put(transaction.lastOffset());
        }
        out.put(producers.size());
        producers.values().forEach(producer -> producer.write(out));
        index.write(out, withHandles);
        compactedPrefix.write(out, withHandles);
    }

    static PartitionState read(int version, StoredInput in, BlockStore store) {
        PartitionState state = new PartitionState(in.getLong(), store);
        state.start = in.getLong();
        state.end = in.getLong();
        state.lastExpirationCheckMs = in.getLong();
        state.epochs = new long[StoredLength.readLongCount(in)];
        for (int i = 0; i < state.epochs.length; i++) {
            state.epochs[i] = in.getLong();
        }
        for (long left = in.getLong(); left > 0; left--) {
            state.aborted =
                    state.aborted.with(
                            new AbortedTransactionEntry(in.getLong(), in.getLong(), in.getLong()));
        }
        for (long left = in.getLong(); left > 0; left--) {
            ProducerState producer = ProducerState.read(version, in);
            state.producers.put(producer.id, producer);
            if (producer.transactionStartOffset >= 0) {
                state.openTransactionOffsets.add(producer.transactionStartOffset);
            }
        }
        state.index.read(in);
        if (version >= WITH_COMPACTION) {
            state.compactedPrefix.read(in);
        }
        return state;
    }
}
