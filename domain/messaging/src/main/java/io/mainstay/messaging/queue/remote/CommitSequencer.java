package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.messaging.queue.leader.CommitResult;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Sends one session's transactions to a replicated raft group one at a time. Each has a number, so
/// that the leader can deduplicate a retry.
final class CommitSequencer {

    private final Transport transport;
    private final LongSupplier idGenerator;
    private final Consumer<PendingSettlement> onSettled;
    private final ArrayDeque<PendingCommit> waiting = new ArrayDeque<>();
    private boolean inFlight;
    private long sender;
    private long number = 1;

    /// A transaction's step in this group.
    record Step(
            List<TargetedMessage> messages,
            List<PendingSettlement> settles,
            Durability level,
            @Nullable CommitRole role) {}

    private record PendingCommit(Step step, Consumer<CommitResult> done) {}

    /// Sends steps to the group's current leader.
    interface Transport {

        /// @param onResult runs on the session's event loop; [CommitResult#NOT_LEADER] causes a
        ///     retry
        void send(Step step, Numbered numbered, Consumer<CommitResult> onResult);
    }

    /// @param idGenerator supplies sender ids; see [Numbered]
    /// @param onSettled runs on the session's event loop for each delivery that is no longer
    ///     unacked
    CommitSequencer(
            Transport transport, LongSupplier idGenerator, Consumer<PendingSettlement> onSettled) {
        this.transport = transport;
        this.idGenerator = idGenerator;
        this.onSettled = onSettled;
        this.sender = idGenerator.getAsLong();
    }

    /// Any thread, like the methods below.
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

    /// Only one thread sends at a time.
    private void send(PendingCommit commit) {
        transport.send(
                commit.step, new Numbered(sender, number), result -> onResult(commit, result));
    }

    private void onResult(PendingCommit commit, CommitResult result) {
        switch (result) {
            case DONE, REJECTED -> {
                number++;
                complete(commit, result);
            }
            case FAILED -> {
                // The number may or may not be in the log.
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
        if (!CommitRole.keepsDeliveries(commit.step.role())) {
            commit.step.settles().forEach(onSettled);
        }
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
