package io.mainstay.topics.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Tag;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Kafka's producer transactions: a producer's writes to several partitions, and the consumer
/// offsets that it commits with them, take effect atomically.
///
/// A *transactional id* identifies a producer across restarts. Initializing a producer with that id
/// fences the previous instance. Thread-safe; nothing blocks.
public interface ProducerTransactions {

    /// Creates the `__transaction_state` topic if it does not exist yet.
    ///
    /// @return whether it exists now
    CompletableFuture<Boolean> ensureTopic();

    /// Returns the id of the node that coordinates a transactional id; -1 if there is currently
    /// none.
    int coordinator(String transactionalId);

    /// Initializes a producer instance. An open transaction of the previous instance is aborted
    /// first; until then the result is [Reason#BUSY].
    ///
    /// @param timeoutMs a transaction that stays open for longer is aborted
    /// @param expected the producer's id and epoch if it is recovering from an error;
    ///     [Producer#NONE] for a new instance
    CompletableFuture<Outcome> initProducer(
            String transactionalId, int timeoutMs, Producer expected);

    /// Adds partitions to the producer's transaction, and opens it if necessary. The producer may
    /// then write to them.
    ///
    /// @param partitions ids of topic partitions
    /// @param groups the consumer groups whose offsets it will commit
    CompletableFuture<Outcome> addPartitions(
            String transactionalId,
            Producer producer,
            Collection<Long> partitions,
            Collection<String> groups);

    /// Commits or aborts the transaction. Consumers see the result when this completes.
    ///
    /// @param bumpsEpoch whether the producer uses version 2 of the transaction protocol; [Done]
    ///     then has the id and epoch for its next transaction
    CompletableFuture<Outcome> endTransaction(
            String transactionalId, Producer producer, boolean commit, boolean bumpsEpoch);

    /// Whether this node is the coordinator of a transactional id.
    boolean isCoordinator(String transactionalId);

    /// Returns the state of a transactional id on this node; `null` if it is unknown.
    @Nullable TransactionDescription find(String transactionalId);

    /// Lists the transactional ids that this node coordinates, in no particular order.
    List<TransactionDescription> list();

    /// A transactional id with its producer and the state of its transaction.
    ///
    /// @param timeoutMs the time after which an open transaction is aborted
    /// @param sinceMs the Unix time of the last change of `state`
    /// @param partitions ids of the partitions that it may write to
    /// @param groups partitions of `__consumer_offsets` that it may commit offsets to
    /// @param commit whether the latest transaction is committed or is being committed
    record TransactionDescription(
            String name,
            Producer producer,
            int timeoutMs,
            State state,
            long sinceMs,
            Set<Long> partitions,
            Set<Integer> groups,
            EndReason endReason,
            boolean commit) {}

    /// The reason that a producer's latest transaction ended.
    enum EndReason implements NumberedEnum {
        /// Release 0.2.0 recorded no reason.
        UNKNOWN(0),
        /// The transaction is open, or the producer has had none.
        NONE(1),
        /// The producer committed or aborted it.
        REQUESTED(2),
        TIMED_OUT(3),
        /// A producer instance was initialized while it was open.
        REPLACED(4);

        private final int number;

        EndReason(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// The state of a producer's transaction.
    enum State implements NumberedEnum {
        /// No transaction is open.
        EMPTY(0),
        OPEN(1),
        COMMITTING(2),
        ABORTING(3);

        private final int number;

        State(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }

        /// Whether the outcome is decided, but not all partitions have their marker yet.
        public boolean isEnding() {
            return this == COMMITTING || this == ABORTING;
        }
    }

    /// @param epoch increases with each instance that is initialized with the transactional id
    record Producer(long id, short epoch) {
        public static final Producer NONE = new Producer(-1, (short) -1);

        public Producer withNextEpoch() {
            return new Producer(id, (short) (epoch + 1));
        }
    }

    /// The outcome of a request.
    @Encoded
    sealed interface Outcome {}

    /// @param producer the id and epoch to use from now on
    @Tag(1)
    record Done(Producer producer) implements Outcome {}

    @Tag(0)
    record Rejected(Reason reason) implements Outcome {}

    enum Reason implements NumberedEnum {
        /// A newer instance owns the transactional id, or the transaction timed out.
        FENCED(1),
        /// The transactional id is unknown, or belongs to another producer id.
        UNKNOWN_PRODUCER(2),
        /// The previous transaction is still being completed; retry shortly.
        BUSY(3),
        /// The transaction's state does not allow this request.
        WRONG_STATE(4),
        /// Another node coordinates the transactional id.
        NOT_COORDINATOR(5),
        /// The state cannot be read or written now.
        UNAVAILABLE(6),
        /// The transactional id is new, and the memory for producers is full. No state machine replies this.
        TOO_MANY_IDS(7);

        private final int number;

        Reason(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
