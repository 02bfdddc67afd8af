package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.ProducerExpiration;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.PartitionCommand.SequenceCheck;
import io.mainstay.topics.coordinator.ProducerTransactionRpcs.Verification;
import io.mainstay.topics.coordinator.TransactionStateStore;
import io.mainstay.topics.view.ProducerTransactionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Admits the batches of idempotent and transactional producers at the partition's leader.
///
/// **Transactions.** The first batch of a transaction in a partition is verified against the
/// transaction's state, which other nodes may host. Later batches wait behind it, in order, and
/// then rely on the local replica of that state or on a [VerificationCache]. Both may be stale, so
/// each batch carries its transaction's number, and the partition rejects it if that transaction
/// has ended.
///
/// **First batches.** If a producer's first batch fails and the next one is stored, every retry of
/// the first is out of order. A partition therefore rejects an unknown producer that does not start
/// at sequence 0, with a retriable error. Producers retry their oldest batch first. If the same
/// batch arrives again, none is missing: the partition has expired the producer's state, or a
/// restore has lost its batches, and it accepts the batch.
///
/// **Memory.** While the store of producers is full, a partition accepts only the producers that it
/// knows. It never forgets one to make room, because a retry could then be stored twice.
///
/// Thread-safe.
final class ProducerAppendHandler {

    private static final int MAX_REJECTED_STARTS = 10_000;

    /// The arguments of a [CheckedAppend].
    record Checks(long transaction, SequenceCheck sequence) {}

    /// Appends a batch to its partition.
    interface Writer {
        /// @param checks `null` for a batch without a producer
        void write(ByteBuffer batch, @Nullable Checks checks, Consumer<Result<AppendedBatch>> done);
    }

    private record Key(Producer producer, long partition) {}

    private record Pending(
            Key key,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            Writer writer,
            Consumer<Result<AppendedBatch>> done) {

        Pending copied() {
            ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
            return new Pending(key, copy, transaction, writer, done);
        }
    }

    private final TransactionStateStore transactions;
    private final VerificationCache remotelyVerified;
    private final StoreMemory memory;

    /// Batches queued behind one that is being verified. Guarded by itself.
    private final Map<Key, Deque<Pending>> waiting = new HashMap<>();

    /// The lowest sequence number seen from each producer that a partition has rejected as unknown.
    private final Map<Key, Integer> rejectedStarts = new ConcurrentHashMap<>();

    /// @param memory the store of producers
    ProducerAppendHandler(TransactionStateStore transactions, Clock clock, StoreMemory memory) {
        this.memory = memory;
        this.transactions = transactions;
        this.remotelyVerified = new VerificationCache(clock);
    }

    /// Called before a marker is appended, so that the producer's next batch is verified.
    void onMarker(long partition, long producerId) {
        remotelyVerified.remove(producerId, partition);
    }

    /// Records a batch's sequence number before any check can reject it, so that a later batch is
    /// not mistaken for the oldest.
    ///
    /// @param batch not validated yet
    void onArrival(long partition, ByteBuffer batch) {
        if (!rejectedStarts.isEmpty() && batch.remaining() >= BatchHeader.BYTES) {
            BatchHeader header = BatchHeader.read(batch);
            Key key = new Key(new Producer(header.producerId(), header.producerEpoch()), partition);
            rejectedStarts.computeIfPresent(
                    key, (_, lowest) -> Math.min(lowest, header.sequence()));
        }
    }

    /// @param batch copied if it has to wait
    /// @param transaction `null` if the request has no transactional id
    void append(
            long partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            Writer writer,
            Consumer<Result<AppendedBatch>> done) {
        BatchHeader header = BatchHeader.read(batch);
        if (!header.hasProducer() && !header.isTransactional()) {
            writer.write(batch, null, done);
            return;
        }
        Key key = new Key(new Producer(header.producerId(), header.producerEpoch()), partition);
        if (!header.isTransactional()) {
            write(new Pending(key, batch, null, writer, done), 0);
        } else if (transaction == null) {
            done.accept(
                    new Rejected<>(
                            AppendError.NO_TRANSACTION,
                            "The batch is transactional, but has no transactional id"));
        } else {
            admit(new Pending(key, batch, transaction, writer, done), transaction);
        }
    }

    private void admit(Pending pending, TransactionalWrite transaction) {
        long number = verifiedNumber(transaction.transactionalId(), pending.key);
        boolean isVerified = number != VerificationCache.NONE;
        synchronized (waiting) {
            Deque<Pending> earlier = waiting.get(pending.key);
            if (earlier != null) {
                earlier.add(pending.copied());
                return;
            }
            if (!isVerified) {
                waiting.put(pending.key, new ArrayDeque<>(List.of(pending.copied())));
            }
        }
        if (isVerified) {
            write(pending, number);
        } else {
            verify(pending.key, transaction);
        }
    }

    private long verifiedNumber(String transactionalId, Key key) {
        ProducerTransactionView local = transactions.local(transactionalId);
        if (local == null) {
            return remotelyVerified.number(transactionalId, key.producer, key.partition);
        }
        Outcome outcome =
                TransactionStateStore.check(local, key.producer, List.of(key.partition), List.of());
        return outcome instanceof ProducerTransactions.Done
                ? local.number()
                : VerificationCache.NONE;
    }

    private void verify(Key key, TransactionalWrite transaction) {
        var unused =
                transactions
                        .verify(transaction, key.producer, List.of(key.partition), List.of())
                        .thenAccept(outcome -> release(key, transaction, outcome));
    }

    /// All waiting batches share the outcome: a batch must not overtake one that failed.
    private void release(Key key, TransactionalWrite transaction, Verification verified) {
        Outcome outcome = verified.outcome();
        String name = transaction.transactionalId();
        if (outcome instanceof ProducerTransactions.Done && !transactions.isLocal(name)) {
            remotelyVerified.put(name, key.producer, key.partition, verified.number());
        }
        for (Pending next = poll(key); next != null; next = poll(key)) {
            if (outcome instanceof ProducerTransactions.Rejected rejected) {
                next.done.accept(rejection(rejected.reason()));
            } else if (transaction.equals(next.transaction)) {
                write(next, verified.number());
            } else {
                next.done.accept(rejection(ProducerTransactions.Reason.UNAVAILABLE));
            }
        }
    }

    private @Nullable Pending poll(Key key) {
        synchronized (waiting) {
            Deque<Pending> queue = waiting.get(key);
            Pending next = queue == null ? null : queue.poll();
            if (next == null) {
                waiting.remove(key);
            }
            return next;
        }
    }

    private static Rejected<AppendedBatch> rejection(ProducerTransactions.Reason reason) {
        return switch (reason) {
            case FENCED ->
                    new Rejected<>(
                            AppendError.PRODUCER_FENCED,
                            "The producer is fenced, or its transaction has ended or timed out");
            case UNKNOWN_PRODUCER ->
                    new Rejected<>(
                            AppendError.UNKNOWN_PRODUCER,
                            "The producer id does not belong to the transactional id");
            case WRONG_STATE ->
                    new Rejected<>(
                            AppendError.NO_TRANSACTION,
                            "The partition was not added to the transaction");
            case BUSY ->
                    new Rejected<>(
                            AppendError.CONCURRENT_TRANSACTION,
                            "The previous transaction is being completed");
            case NOT_COORDINATOR, UNAVAILABLE, TOO_MANY_IDS ->
                    new Rejected<>(AppendError.BUSY, "The transaction cannot be verified now");
        };
    }

    private void write(Pending pending, long transaction) {
        Key key = pending.key;
        int sequence = BatchHeader.read(pending.batch).sequence();
        Integer lowest = rejectedStarts.isEmpty() ? null : rejectedStarts.get(key);
        // In version 2 of the transaction protocol every transaction starts at sequence 0.
        boolean startsAtZero = pending.transaction != null && pending.transaction.addsPartition();
        SequenceCheck check =
                memory.wasFull()
                        ? SequenceCheck.KNOWN_PRODUCER
                        : lowest != null && lowest == sequence
                                ? SequenceCheck.ANY_START
                                : SequenceCheck.STRICT;
        Consumer<Result<AppendedBatch>> done = pending.done;
        pending.writer.write(
                pending.batch,
                new Checks(transaction, check),
                outcome -> {
                    if (outcome instanceof Rejected) {
                        remotelyVerified.remove(key.producer.id(), key.partition);
                    }
                    if (outcome instanceof Rejected<AppendedBatch> rejected
                            && rejected.reason() == AppendError.TOO_MANY_PRODUCERS) {
                        done.accept(tooManyProducers());
                        return;
                    }
                    if (outcome instanceof Rejected(var reason, String message)
                            && reason == AppendError.NOT_FIRST_BATCH) {
                        if (startsAtZero) {
                            done.accept(new Rejected<>(AppendError.SEQUENCE_GAP, message));
                            return;
                        }
                        onRejectedStart(key, sequence);
                    } else if (lowest != null && outcome instanceof Result.Applied) {
                        rejectedStarts.remove(key);
                    }
                    done.accept(outcome);
                });
    }

    private Rejected<AppendedBatch> tooManyProducers() {
        return new Rejected<>(
                AppendError.TOO_MANY_PRODUCERS,
                "New producer rejected: %s take their whole share of memory.state-bytes (%,d). Reuse producers, lower %s, or give every node a larger heap"
                        .formatted(
                                memory.kind().contents(),
                                memory.limitBytes(),
                                ProducerExpiration.SETTING.key()));
    }

    private void onRejectedStart(Key key, int sequence) {
        if (rejectedStarts.size() >= MAX_REJECTED_STARTS) {
            // Costs each of these producers one more retry.
            rejectedStarts.clear();
        }
        rejectedStarts.merge(key, sequence, Math::min);
    }
}
