package io.mainstay.topics.state;

import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.EndReason;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.command.ProducerTransactionCommand.Complete;
import io.mainstay.topics.command.ProducerTransactionCommand.Decide;
import io.mainstay.topics.command.ProducerTransactionCommand.Enlist;
import io.mainstay.topics.command.ProducerTransactionCommand.Expire;
import io.mainstay.topics.command.ProducerTransactionCommand.Initialize;
import io.mainstay.topics.view.ProducerTransactionView;

import org.jspecify.annotations.Nullable;

/// The rules of Kafka's transaction protocol, versions 1 and 2 (KIP-890), as pure functions.
///
/// In version 1 an epoch lasts for many transactions. In version 2 each commit or abort bumps it,
/// so the producer's retry of that request arrives with the
/// [previous][ProducerTransactionView#previous] epoch. A timeout bumps the epoch in both versions
/// and keeps the previous one, so the same instance can abort and continue. Initialization by
/// another instance clears the previous epoch.
final class TransactionTransitions {

    /// The last epoch that a producer is given. Markers may carry the next one.
    static final int MAX_EPOCH = Short.MAX_VALUE - 2;

    private static final int NUMBERS_PER_MS = 1_000;

    /// @param next the new state; `null` if nothing changes
    record Transition(@Nullable ProducerTransactionView next, Outcome reply) {

        static Transition to(ProducerTransactionView next) {
            return new Transition(next, new Done(next.nextProducer()));
        }

        static Transition unchanged(Producer producer) {
            return new Transition(null, new Done(producer));
        }

        static Transition rejected(Reason reason) {
            return new Transition(null, new Rejected(reason));
        }

        /// Rejects a producer that is not the current one of its transactional id.
        static Transition stale(@Nullable ProducerTransactionView current, Producer producer) {
            return rejected(ProducerTransactionView.rejection(current, producer));
        }
    }

    private TransactionTransitions() {}

    static Transition initialize(
            long timeMs, @Nullable ProducerTransactionView current, Initialize init) {
        if (current == null) {
            return initialized(timeMs, init, new Producer(init.spareId(), (short) 0), 0);
        }
        Producer expected = init.expected();
        if (!expected.equals(Producer.NONE) && !expected.equals(current.producer())) {
            if (!expected.equals(current.previous())) {
                return Transition.rejected(Reason.FENCED);
            }
            return current.state() == State.EMPTY
                    ? Transition.unchanged(current.producer())
                    : Transition.rejected(Reason.BUSY);
        }
        return switch (current.state()) {
            case EMPTY ->
                    initialized(
                            timeMs,
                            init,
                            next(current.producer(), init.spareId()),
                            current.number());
            case OPEN ->
                    new Transition(
                            decided(
                                    timeMs,
                                    bumped(current, expected, init.spareId()),
                                    false,
                                    EndReason.REPLACED),
                            new Rejected(Reason.BUSY));
            case COMMITTING, ABORTING -> Transition.rejected(Reason.BUSY);
        };
    }

    private static Transition initialized(
            long timeMs, Initialize init, Producer producer, long number) {
        return Transition.to(
                ProducerTransactionView.initialized(
                        init.name(),
                        producer,
                        init.timeoutMs(),
                        timeMs,
                        init.expected(),
                        number,
                        EndReason.NONE));
    }

    static Transition enlist(
            long timeMs, @Nullable ProducerTransactionView current, Enlist enlist) {
        if (current == null || !current.producer().equals(enlist.producer())) {
            return Transition.stale(current, enlist.producer());
        }
        if (current.state().isEnding()) {
            return Transition.rejected(Reason.BUSY);
        }
        ProducerTransactionView open =
                current.state() == State.OPEN
                        ? current
                        : current.opened(
                                timeMs, Producer.NONE, nextNumber(timeMs, current), EndReason.NONE);
        return Transition.to(open.with(enlist.partitions(), enlist.groups()));
    }

    static Transition decide(
            long timeMs, @Nullable ProducerTransactionView current, Decide decide) {
        if (current != null && decide.bumpsEpoch() && isRetry(current, decide.producer())) {
            if (decide.commit() == current.isCommit()) {
                return Transition.unchanged(current.nextProducer());
            }
            // Kafka Streams recovers from being fenced, but shuts down on any other error.
            return Transition.rejected(
                    current.endReason() == EndReason.TIMED_OUT
                            ? Reason.FENCED
                            : Reason.WRONG_STATE);
        }
        if (current == null || !current.producer().equals(decide.producer())) {
            return Transition.stale(current, decide.producer());
        }
        if (!decide.bumpsEpoch()) {
            if (current.state() == State.OPEN) {
                return Transition.to(
                        decided(timeMs, current, decide.commit(), EndReason.REQUESTED));
            }
            return current.endReason() != EndReason.NONE && decide.commit() == current.isCommit()
                    ? Transition.unchanged(current.producer())
                    : Transition.rejected(Reason.WRONG_STATE);
        }
        if (current.state().isEnding()) {
            return Transition.rejected(Reason.FENCED);
        }
        if (current.state() == State.EMPTY && decide.commit()) {
            return Transition.rejected(Reason.WRONG_STATE);
        }
        // An abort without an open transaction bumps the epoch too: a record may be in flight.
        ProducerTransactionView bumped = bumped(current, current.producer(), decide.spareId());
        ProducerTransactionView decided =
                decided(timeMs, bumped, decide.commit(), EndReason.REQUESTED);
        return Transition.to(current.state() == State.EMPTY ? decided.completed(timeMs) : decided);
    }

    private static boolean isRetry(ProducerTransactionView current, Producer producer) {
        return !producer.equals(Producer.NONE)
                && producer.equals(current.previous())
                && (current.endReason() == EndReason.REQUESTED
                        || current.endReason() == EndReason.TIMED_OUT);
    }

    static Transition expire(
            long timeMs, @Nullable ProducerTransactionView current, Expire expire) {
        if (current == null
                || current.state() != State.OPEN
                || timeMs - current.sinceMs() <= current.timeoutMs()) {
            return Transition.rejected(Reason.WRONG_STATE);
        }
        ProducerTransactionView bumped = bumped(current, current.producer(), expire.spareId());
        return Transition.to(decided(timeMs, bumped, false, EndReason.TIMED_OUT));
    }

    /// Exhausts the epochs of the producer id, because a restore has lost which of them were given out.
    /// No instance has the last one, and the next instance gets a new id.
    static ProducerTransactionView fenced(long timeMs, ProducerTransactionView current) {
        Producer exhausted = new Producer(current.producer().id(), (short) (MAX_EPOCH + 1));
        ProducerTransactionView fenced =
                current.withProducer(exhausted, Producer.NONE, Producer.NONE);
        return current.state() == State.OPEN
                ? decided(timeMs, fenced, false, EndReason.REPLACED)
                : fenced;
    }

    static Transition complete(
            long timeMs, @Nullable ProducerTransactionView current, Complete complete) {
        return current != null
                        && current.state().isEnding()
                        && current.number() == complete.number()
                ? Transition.to(current.completed(timeMs))
                : Transition.unchanged(Producer.NONE);
    }

    private static ProducerTransactionView decided(
            long timeMs, ProducerTransactionView current, boolean commit, EndReason reason) {
        return current.decided(
                timeMs,
                commit,
                current.number() == 0 ? nextNumber(timeMs, current) : current.number(),
                reason);
    }

    /// Derived from the time, so that numbers also increase after a restore from a backup.
    private static long nextNumber(long timeMs, ProducerTransactionView current) {
        return Math.max(current.number() + 1, timeMs * NUMBERS_PER_MS);
    }

    private static ProducerTransactionView bumped(
            ProducerTransactionView current, Producer previous, long spareId) {
        Producer marked = current.producer().withNextEpoch();
        Producer next = next(current.producer(), spareId);
        return current.withProducer(marked, previous, next.equals(marked) ? Producer.NONE : next);
    }

    /// The next epoch, or a new id if the epochs are exhausted.
    static Producer next(Producer producer, long spareId) {
        return producer.epoch() >= MAX_EPOCH
                ? new Producer(spareId, (short) 0)
                : producer.withNextEpoch();
    }
}
