package io.mainstay.log.api;

import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Transactions of producers: what one writes to several partitions, and the offsets that a consumer group commits with it, count together or not at all.
///
/// A producer has a name that outlives it, its *transactional id*. Whoever begins under that name ends whoever had it before. Thread-safe; nothing blocks.
public interface ProducerTransactions {

    /// Makes the place where transactions are remembered, if there is none yet.
    ///
    /// @return whether there is one now
    CompletableFuture<Boolean> ensureTopic();

    /// The node that answers for that name; -1: nobody does at the moment.
    int coordinator(String transactionalId);

    /// A producer begins under a name. What its predecessor left open is given up first: until then
    /// [Reason#BUSY].
    ///
    /// @param timeoutMs a transaction that is open for longer is given up
    /// @param expected who the producer is, if it goes on after an error; [Producer#NONE]: it is
    ///     new
    CompletableFuture<Outcome> initProducer(String transactionalId, int timeoutMs, Producer expected);

    /// Takes partitions into the producer's transaction, which is open then. Records can be written to them from now on.
    ///
    /// @param partitions ids of partitions of topics
    /// @param groups consumer groups whose offsets it will commit
    CompletableFuture<Outcome> addPartitions(
            String transactionalId, Producer producer, Collection<Long> partitions, Collection<String> groups);

    /// Ends the transaction. Readers see it when this completes.
    ///
    /// @param bumpsEpoch whether the producer uses version 2 of the transaction protocol; [Done] then
    ///     has the id and epoch for its next transaction
    CompletableFuture<Outcome> endTransaction(
            String transactionalId, Producer producer, boolean commit, boolean bumpsEpoch);

    /// Whether version 2 of the transaction protocol is served: not before an upgrade is finalized.
    boolean supportsEpochBump();

    /// Whether this node is the coordinator of a transactional id.
    boolean isCoordinator(String transactionalId);

    /// The state of a transactional id on this node; `null` if it is unknown.
    @Nullable TransactionDescription find(String transactionalId);

    /// All transactional ids that this node coordinates, in no order.
    List<TransactionDescription> list();

    /// A producer with a name, and where its transaction stands.
    ///
    /// @param timeoutMs after which an open transaction is given up
    /// @param sinceMs Unix time of the last change of `state`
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

    /// Why the latest transaction of a producer ended.
    enum EndReason implements NumberedEnum {
        /// Not recorded below format level 5.
        UNKNOWN(0),
        /// It is open, or the producer has had none.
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

    /// Of a producer's transaction.
    enum State implements NumberedEnum {
        /// None is open.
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

        /// Decided, and not all partitions know it.
        public boolean isEnding() {
            return this == COMMITTING || this == ABORTING;
        }
    }

    /// @param epoch grows with each instance that begins under the name
    record Producer(long id, short epoch) {
        public static final Producer NONE = new Producer(-1, (short) -1);

        public Producer withNextEpoch() {
            return new Producer(id, (short) (epoch + 1));
        }
    }

    /// What became of a request.
    sealed interface Outcome {}

    /// @param producer who goes on
    record Done(Producer producer) implements Outcome {}

    record Rejected(Reason reason) implements Outcome {}

    enum Reason {
        /// A newer instance has the name, or the transaction timed out.
        FENCED,
        /// Nobody has the name, or another id has it.
        UNKNOWN_PRODUCER,
        /// The last transaction is still being ended: again, soon.
        BUSY,
        /// There is no transaction to be ended in that way.
        WRONG_STATE,
        /// Another node coordinates the transactional id.
        NOT_COORDINATOR,
        /// The state cannot be read or written now.
        UNAVAILABLE
    }
}
