package io.mainstay.messaging.queue.state;

import static io.mainstay.messaging.queue.state.QueueMachine.REJECTED;
import static io.mainstay.messaging.queue.state.QueueMachine.STORED;

import io.mainstay.kernel.group.StateMachine.Applied;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.AbortIfUndecided;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.command.QueueCommand.CommitHeld;
import io.mainstay.messaging.queue.command.QueueCommand.Decide;
import io.mainstay.messaging.queue.command.QueueCommand.ForgetDecision;
import io.mainstay.messaging.queue.command.QueueCommand.Guard;
import io.mainstay.messaging.queue.command.QueueCommand.Held;
import io.mainstay.messaging.queue.command.QueueCommand.Once;
import io.mainstay.messaging.queue.command.QueueCommand.Prepare;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.PublishChunked;
import io.mainstay.messaging.queue.command.QueueCommand.Resolve;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Applies the transaction commands of a [QueueMachine], and passes all others on. A [Guard], a
/// [Prepare] or a [Decide] determines what happens to the rest of its log entry. Apply thread only.
final class TransactionApplier {

    /// Applies a command that has passed this class.
    interface Next {
        Applied<PublishReply> apply(long timeMs, QueueCommand command);
    }

    private static final Applied<PublishReply> INCOMPLETE = Applied.of(PublishReply.INCOMPLETE);

    private final QueueTransactionState state;
    private final ChunkedBodyIndex chunkedBodies;
    private final PublishApplier publishes;
    private final QueueChangeTracker changes;
    private final Next next;

    /// Whether the rest of the current entry is skipped.
    private boolean aborted;

    private @Nullable CommitId preparing;
    private @Nullable CommitId deciding;

    TransactionApplier(
            QueueTransactionState state,
            ChunkedBodyIndex chunkedBodies,
            PublishApplier publishes,
            QueueChangeTracker changes,
            Next next) {
        this.state = state;
        this.chunkedBodies = chunkedBodies;
        this.publishes = publishes;
        this.changes = changes;
        this.next = next;
    }

    void beginEntry() {
        aborted = false;
        preparing = null;
        deciding = null;
        publishes.setDecided(false);
        publishes.setGuarded(false);
    }

    Applied<PublishReply> apply(long timeMs, QueueCommand command) {
        if (aborted) {
            skip(command);
            return STORED;
        }
        return switch (command) {
            case Publish _, PublishChunked _, Once _, Settle _, BeginHandoff _ ->
                    preparing == null
                            ? next.apply(timeMs, command)
                            : addPrepared(preparing, command);
            case Held held -> {
                state.held.add(timeMs, held);
                yield STORED;
            }
            case CommitHeld commit -> commitHeld(timeMs, commit);
            case Guard guard -> {
                publishes.setGuarded(true);
                yield continueIf(guard.ownsAcked() && publishes.hasSpace(guard.space()));
            }
            case Prepare(CommitId id, int decider) -> {
                preparing = id;
                changes.onTransactionsChanged();
                yield continueIf(state.prepared.begin(id, decider));
            }
            case Decide(CommitId id, List<Integer> prepared) -> {
                deciding = id;
                publishes.setDecided(true);
                changes.onTransactionsChanged();
                yield continueIf(state.decisions.commit(id, prepared));
            }
            case AbortIfUndecided(CommitId id) -> state.decisions.abort(id) ? STORED : REJECTED;
            case Resolve resolve -> resolve(timeMs, resolve);
            case ForgetDecision(CommitId id) -> {
                state.decisions.forget(id);
                yield STORED;
            }
            default -> next.apply(timeMs, command);
        };
    }

    /// Frees the parts of a command that is not applied.
    void skip(QueueCommand command) {
        if (command instanceof CommitHeld commit) {
            state.held.take(commit);
        }
    }

    private Applied<PublishReply> continueIf(boolean condition) {
        aborted = !condition;
        return condition ? STORED : INCOMPLETE;
    }

    private Applied<PublishReply> addPrepared(CommitId id, QueueCommand command) {
        state.prepared.add(id, command);
        if (unwrap(command) instanceof PublishChunked publish) {
            chunkedBodies.pin(publish.part(), publish.upload());
        }
        return STORED;
    }

    private Applied<PublishReply> resolve(long timeMs, Resolve resolve) {
        publishes.setDecided(true);
        List<QueueCommand> commands = state.prepared.take(resolve.id());
        for (QueueCommand command : commands) {
            if (resolve.committed()) {
                next.apply(timeMs, command);
            } else if (unwrap(command) instanceof PublishChunked publish) {
                chunkedBodies.complete(publish.part(), publish.upload(), publish.chunks());
            }
        }
        for (QueueCommand command : commands) {
            switch (unwrap(command)) {
                case Publish publish -> publishes.onReservationEnded(publish.targets());
                case PublishChunked publish -> publishes.onReservationEnded(publish.targets());
                default -> {}
            }
        }
        publishes.setDecided(false);
        changes.onTransactionsChanged();
        return STORED;
    }

    private Applied<PublishReply> commitHeld(long timeMs, CommitHeld commit) {
        List<QueueCommand> commands = state.held.take(commit);
        if (commands == null || !commands.stream().allMatch(this::isComplete)) {
            if (deciding != null) {
                state.decisions.forget(deciding);
            }
            return INCOMPLETE;
        }
        boolean allStored = true;
        for (QueueCommand command : commands) {
            allStored &= apply(timeMs, command).reply() == PublishReply.STORED;
        }
        return allStored ? STORED : REJECTED;
    }

    private boolean isComplete(QueueCommand command) {
        return !(unwrap(command) instanceof PublishChunked publish)
                || chunkedBodies.isComplete(publish.part(), publish.upload(), publish.chunks());
    }

    private static QueueCommand unwrap(QueueCommand command) {
        return command instanceof Once once ? once.publish() : command;
    }
}
