package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.messaging.queue.leader.CommitResult;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Transactions of one session in a raft group that several nodes may lead: one after the other, so that each is known by its number if it must be sent again.
final class CommitSequencer {

    private final Transport transport;
    private final LongSupplier idGenerator;
    private final Consumer<PendingSettlement> onSettled;
    private final ArrayDeque<PendingCommit> waiting = new ArrayDeque<>();
    private boolean inFlight;
    private long sender;
    private long number = 1;

    /// The step of a transaction in the group.
    record Step(List<TargetedMessage> messages, List<PendingSettlement> settles, Durability level) {}

    private record PendingCommit(Step step, Consumer<CommitResult> done) {}

    /// To whoever leads the group.
    interface Transport {

        /// @param onResult told on the session's event loop; [CommitResult#NOT_LEADER] has the step
        ///     sent again
        void send(Step step, Numbered numbered, Consumer<CommitResult> onResult);
    }

    /// @param idGenerator for senders: see [Numbered]
    /// @param onSettled hears of each delivery that is not in hand any more, on the session's event
    ///     loop
    CommitSequencer(Transport transport, LongSupplier idGenerator, Consumer<PendingSettlement> onSettled) {
        this.transport = transport;
        this.idGenerator = idGenerator;
        this.onSettled = onSettled;
        this.sender = idGenerator.getAsLong();
    }

    /// Any thread, as what follows.
    void add(Step step, Consumer<CommitResult> done) {
        PendingCommit commit = new PendingCommit(step, done);
        synchronized (this) {
            if (inFlight) {
                waiting.add(commit);
                return;
            }
            inFlight = true;
        }
        send(commit);
    }

    /// Nobody else sends meanwhile.
    private void send(PendingCommit commit) {
        transport.send(commit.step, new Numbered(sender, number), result -> onResult(commit, result));
    }

    private void onResult(PendingCommit commit, CommitResult result) {
        switch (result) {
            case DONE, REJECTED -> {
                number++;
                complete(commit, result);
            }
            case FAILED -> {
                // Its number may be in the log, or not.
                restartNumbering();
                complete(commit, result);
            }
            case UNKNOWN_SENDER -> {
                restartNumbering();
                send(commit);
            }
            case NOT_LEADER -> send(commit);
        }
    }

    private void restartNumbering() {
        sender = idGenerator.getAsLong();
        number = 1;
    }

    private void complete(PendingCommit commit, CommitResult result) {
        commit.step.settles().forEach(onSettled);
        commit.done.accept(result);
        PendingCommit next;
        synchronized (this) {
            next = waiting.poll();
            inFlight = next != null;
        }
        if (next != null) {
            send(next);
        }
    }
}
