package io.mainstay.topics.state;

import io.mainstay.topics.api.ProducerTransactions.EndReason;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.command.ProducerTransactionCommand.Add;
import io.mainstay.topics.command.ProducerTransactionCommand.Begin;
import io.mainstay.topics.command.ProducerTransactionCommand.End;
import io.mainstay.topics.command.ProducerTransactionCommand.Ended;
import io.mainstay.topics.state.TransactionTransitions.Transition;
import io.mainstay.topics.view.ProducerTransactionView;

import org.jspecify.annotations.Nullable;

/// The state transitions of producer transactions for commands of format level 2 (an older version
/// of the command encoding), which old raft logs contain. They must never change: replicas replay
/// those entries at different times.
final class LegacyTransactionTransitions {

    private LegacyTransactionTransitions() {}

    static Transition begin(long timeMs, @Nullable ProducerTransactionView current, Begin begin) {
        if (current == null) {
            return initialized(timeMs, begin, new Producer(begin.spareId(), (short) 0), -1);
        }
        Producer expected = begin.expected();
        Producer currentProducer = current.producer();
        boolean resumes = !expected.equals(Producer.NONE);
        if (resumes && !expected.equals(currentProducer)) {
            boolean retry =
                    expected.id() == currentProducer.id()
                            && expected.epoch() == current.previous().epoch();
            return retry && current.state() == State.EMPTY
                    ? Transition.unchanged(currentProducer)
                    : Transition.rejected(Reason.FENCED);
        }
        return switch (current.state()) {
            case EMPTY ->
                    initialized(
                            timeMs,
                            begin,
                            TransactionTransitions.next(currentProducer, begin.spareId()),
                            resumes ? currentProducer.epoch() : -1);
            case OPEN ->
                    new Transition(
                            current.withProducer(
                                            currentProducer.withNextEpoch(),
                                            Producer.NONE,
                                            Producer.NONE)
                                    .withoutCommit()
                                    .decided(timeMs, false, current.number(), EndReason.UNKNOWN),
                            new Rejected(Reason.BUSY));
            case COMMITTING, ABORTING -> Transition.rejected(Reason.BUSY);
        };
    }

    private static Transition initialized(
            long timeMs, Begin begin, Producer producer, int previousEpoch) {
        return Transition.to(
                ProducerTransactionView.initialized(
                        begin.name(),
                        producer,
                        begin.timeoutMs(),
                        timeMs,
                        previous(producer, previousEpoch),
                        0,
                        EndReason.UNKNOWN));
    }

    /// This format keeps only the epoch of the previous producer; -1 stands for none.
    static Producer previous(Producer current, int epoch) {
        return epoch == -1 ? Producer.NONE : new Producer(current.id(), (short) epoch);
    }

    static Transition add(long timeMs, @Nullable ProducerTransactionView current, Add add) {
        if (current == null || !current.producer().equals(add.producer())) {
            return Transition.stale(current, add.producer());
        }
        if (current.state().isEnding()) {
            return Transition.rejected(Reason.BUSY);
        }
        ProducerTransactionView open =
                current.state() == State.OPEN
                        ? current
                        : current.opened(timeMs, current.previous(), 0, EndReason.UNKNOWN);
        return Transition.to(open.with(add.partitions(), add.groups()));
    }

    static Transition end(long timeMs, @Nullable ProducerTransactionView current, End end) {
        if (current == null || !current.producer().equals(end.producer())) {
            return Transition.stale(current, end.producer());
        }
        if (current.state() != State.OPEN) {
            return end.commit() == current.isCommit()
                    ? Transition.unchanged(current.producer())
                    : Transition.rejected(Reason.WRONG_STATE);
        }
        Producer producer = end.fence() ? current.producer().withNextEpoch() : current.producer();
        return Transition.to(
                current.withProducer(producer, current.previous(), Producer.NONE)
                        .decided(timeMs, end.commit(), current.number(), EndReason.UNKNOWN));
    }

    static Transition ended(long timeMs, @Nullable ProducerTransactionView current, Ended ended) {
        return current != null
                        && current.producer().equals(ended.producer())
                        && current.state().isEnding()
                ? Transition.to(current.completed(timeMs))
                : Transition.unchanged(ended.producer());
    }
}
