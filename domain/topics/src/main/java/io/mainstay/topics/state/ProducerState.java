package io.mainstay.topics.state;

import io.mainstay.common.StoredInput;
import io.mainstay.topics.api.PartitionProducers.ActiveProducer;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.command.BatchHeader;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/// A partition's state for one idempotent producer: its latest batches, to detect duplicates and
/// gaps, and the start of its open transaction. The rules are those of Kafka's brokers.
final class ProducerState {

    /// A producer has at most this many requests in flight.
    private static final int RETAINED_BATCHES = 5;

    static final short NO_EPOCH = -1;

    /// With all its batches, and its entry in the partition's map.
    static final int HEAP_BYTES = 344;

    final long id;
    short epoch = NO_EPOCH;

    /// The raft group's time at its last batch.
    long lastWriteMs;

    /// Offset of the first record of its open transaction, or -1.
    long transactionStartOffset = -1;

    /// The number of its latest transaction whose marker is stored here, or 0.
    long lastMarker;

    private final ArrayDeque<Batch> recentBatches = new ArrayDeque<>(RETAINED_BATCHES);

    private record Batch(int firstSequence, int lastSequence, long baseOffset) {}

    /// Stands for the batches that a restore has lost. It is the duplicate of none.
    private static final Batch LOST = new Batch(-1, -1, -1);

    enum Order {
        NEXT,
        GAP,
        FENCED
    }

    ProducerState(long id) {
        this.id = id;
    }

    /// Returns the base offset of the original if this batch is a duplicate, otherwise `null`.
    @Nullable Long duplicateOf(BatchHeader header) {
        if (header.producerEpoch() == epoch) {
            for (Batch batch : recentBatches) {
                if (batch.firstSequence == header.sequence()
                        && batch.lastSequence == header.lastSequence()) {
                    return batch.baseOffset;
                }
            }
        }
        return null;
    }

    Order order(BatchHeader header) {
        if (header.producerEpoch() < epoch) {
            return Order.FENCED;
        }
        if (allowsGap()) {
            return Order.NEXT;
        }
        if (header.producerEpoch() > epoch) {
            // An unknown producer may start at any sequence number, because its earlier state may
            // have expired.
            return epoch == NO_EPOCH || header.sequence() == 0 ? Order.NEXT : Order.GAP;
        }
        int next =
                recentBatches.isEmpty()
                        ? 0
                        : BatchHeader.sequence(recentBatches.getLast().lastSequence, 1);
        return header.sequence() == next ? Order.NEXT : Order.GAP;
    }

    void add(BatchHeader header, long baseOffset) {
        updateEpoch(header.producerEpoch());
        if (allowsGap()) {
            recentBatches.removeLast();
        }
        if (recentBatches.size() == RETAINED_BATCHES) {
            recentBatches.removeFirst();
        }
        recentBatches.add(new Batch(header.sequence(), header.lastSequence(), baseOffset));
        if (header.isTransactional() && transactionStartOffset < 0) {
            transactionStartOffset = baseOffset;
        }
    }

    /// Lets the next batch start at any sequence number, but still detects duplicates. librdkafka
    /// would treat the gap as a fatal error. An open transaction must not continue.
    void allowGap() {
        if (transactionStartOffset < 0 && !allowsGap()) {
            recentBatches.add(LOST);
        }
    }

    boolean allowsGap() {
        return LOST.equals(recentBatches.peekLast());
    }

    /// A new epoch restarts the sequence numbers.
    void updateEpoch(short newEpoch) {
        if (newEpoch != epoch) {
            epoch = newEpoch;
            recentBatches.clear();
        }
    }

    ActiveProducer describe() {
        return new ActiveProducer(
                new Producer(id, epoch),
                recentBatches.isEmpty() ? -1 : recentBatches.getLast().lastSequence,
                lastWriteMs,
                transactionStartOffset);
    }

    void write(SnapshotLongWriter out) {
        out.put(id);
        out.put(lastMarker);
        out.put(epoch);
        out.put(lastWriteMs);
        out.put(transactionStartOffset);
        out.put(recentBatches.size());
        for (Batch batch : recentBatches) {
            out.put((long) batch.firstSequence << 32 | batch.lastSequence);
            out.put(batch.baseOffset);
        }
    }

    static ProducerState read(int version, StoredInput in) {
        ProducerState state = new ProducerState(in.getLong());
        if (version >= PartitionState.WITH_TRANSACTION_NUMBERS) {
            state.lastMarker = in.getLong();
        }
        state.epoch = (short) in.getLong();
        state.lastWriteMs = in.getLong();
        state.transactionStartOffset = in.getLong();
        for (long left = in.getLong(); left > 0; left--) {
            long sequences = in.getLong();
            state.recentBatches.add(
                    new Batch((int) (sequences >>> 32), (int) sequences, in.getLong()));
        }
        return state;
    }
}
