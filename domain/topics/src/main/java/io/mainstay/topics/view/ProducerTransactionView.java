package io.mainstay.topics.view;

import io.mainstay.topics.api.ProducerTransactions.EndReason;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.State;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/// A transactional id with its producer and its latest transaction. Immutable.
///
/// ```
/// EMPTY ──partition added──▶ OPEN ──decided──▶ COMMITTING or ABORTING ──markers stored──▶ EMPTY
/// ```
///
/// @param name the transactional id
/// @param producer the current id and epoch, which markers carry
/// @param timeoutMs the time after which an open transaction is aborted
/// @param sinceMs the raft group's time at the last change of `state`
/// @param partitions ids of the partitions that the transaction may write to
/// @param groups partitions of `__consumer_offsets` that it may commit offsets to
/// @param committed whether the last completed transaction was committed
/// @param previous the id and epoch that the same instance had before the last epoch bump, with
///     which it may retry; [Producer#NONE] if the bump fenced that instance
/// @param number the number of the latest transaction, increasing per producer; 0 if it was opened
///     below format level 5
/// @param endReason the reason that the latest transaction ended
/// @param successor replaces `producer` on completion because its epochs are exhausted, or
///     [Producer#NONE]
public record ProducerTransactionView(
        String name,
        Producer producer,
        int timeoutMs,
        State state,
        long sinceMs,
        Set<Long> partitions,
        Set<Integer> groups,
        boolean committed,
        Producer previous,
        long number,
        EndReason endReason,
        Producer successor) {

    /// A producer that was just initialized and has no transaction.
    public static ProducerTransactionView initialized(
            String name,
            Producer producer,
            int timeoutMs,
            long timeMs,
            Producer previous,
            long number,
            EndReason endReason) {
        return new ProducerTransactionView(
                name,
                producer,
                timeoutMs,
                State.EMPTY,
                timeMs,
                Set.of(),
                Set.of(),
                false,
                previous,
                number,
                endReason,
                Producer.NONE);
    }

    /// Returns the reason for rejecting a producer that is not the current one of a transactional
    /// id.
    ///
    /// @param current `null` if the transactional id is unknown
    public static Reason rejection(@Nullable ProducerTransactionView current, Producer producer) {

        boolean wasOwner =
                current != null
                        && producer.id() >= 0
                        && (current.producer.id() == producer.id()
                                || current.previous.id() == producer.id());
        return wasOwner ? Reason.FENCED : Reason.UNKNOWN_PRODUCER;
    }

    /// The id and epoch for the next transaction.
    public Producer nextProducer() {
        return successor.equals(Producer.NONE) ? producer : successor;
    }

    /// Whether the latest transaction is committed or is being committed.
    public boolean isCommit() {
        return state == State.COMMITTING || (state == State.EMPTY && committed);
    }

    /// Opens the next transaction, which has no partitions yet.
    public ProducerTransactionView opened(
            long timeMs, Producer retainedPrevious, long next, EndReason initialEndReason) {
        return new ProducerTransactionView(
                name,
                producer,
                timeoutMs,
                State.OPEN,
                timeMs,
                Set.of(),
                Set.of(),
                committed,
                retainedPrevious,
                next,
                initialEndReason,
                Producer.NONE);
    }

    /// Adds partitions to the open transaction.
    public ProducerTransactionView with(
            Collection<Long> morePartitions, Collection<Integer> moreGroups) {
        return new ProducerTransactionView(
                name,
                producer,
                timeoutMs,
                state,
                sinceMs,
                union(partitions, morePartitions),
                union(groups, moreGroups),
                committed,
                previous,
                number,
                endReason,
                successor);
    }

    private static <T extends Comparable<T>> Set<T> union(Set<T> some, Collection<T> more) {
        Set<T> all = new TreeSet<>(some);
        all.addAll(more);
        return Collections.unmodifiableSet(all);
    }

    /// Switches to another producer id or epoch.
    public ProducerTransactionView withProducer(Producer current, Producer before, Producer next) {
        return new ProducerTransactionView(
                name,
                current,
                timeoutMs,
                state,
                sinceMs,
                partitions,
                groups,
                committed,
                before,
                number,
                endReason,
                next);
    }

    /// Clears the flag that the last completed transaction was committed.
    public ProducerTransactionView withoutCommit() {
        return new ProducerTransactionView(
                name,
                producer,
                timeoutMs,
                state,
                sinceMs,
                partitions,
                groups,
                false,
                previous,
                number,
                endReason,
                successor);
    }

    /// Records the decision to commit or abort. The markers are still to be written.
    public ProducerTransactionView decided(
            long timeMs, boolean commit, long transactionNumber, EndReason reason) {
        return new ProducerTransactionView(
                name,
                producer,
                timeoutMs,
                commit ? State.COMMITTING : State.ABORTING,
                timeMs,
                partitions,
                groups,
                committed,
                previous,
                transactionNumber,
                reason,
                successor);
    }

    /// Completes the decided transaction, once all its markers are stored.
    public ProducerTransactionView completed(long timeMs) {
        return new ProducerTransactionView(
                name,
                nextProducer(),
                timeoutMs,
                State.EMPTY,
                timeMs,
                Set.of(),
                Set.of(),
                state == State.COMMITTING,
                previous,
                number,
                endReason,
                Producer.NONE);
    }
}
