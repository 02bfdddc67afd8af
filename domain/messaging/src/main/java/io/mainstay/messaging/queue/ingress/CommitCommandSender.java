package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.AbortIfUndecided;
import io.mainstay.messaging.queue.command.QueueCommand.ForgetDecision;
import io.mainstay.messaging.queue.command.QueueCommand.Resolve;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// Sends the commands that finish a two-phase commit. They are idempotent, and need no session.
///
/// @param executor runs all callbacks, one at a time
public record CommitCommandSender(IntFunction<QueueIngress> ingresses, Executor executor)
        implements PublishSink {

    public enum Decision {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    /// Returns the durability of a two-phase commit's entries. Other groups act on them, so they may
    /// be lost only together with the group's queues.
    public static Durability durabilityIn(int group) {
        return GroupKind.SCRATCH.has(group) ? Durability.LEADER_MEMORY : Durability.QUORUM_FSYNC;
    }

    /// Gets the decision, which is to abort if there is none yet.
    public void abortIfUndecided(CommitId id, int decider, Consumer<Decision> done) {
        send(
                decider,
                new AbortIfUndecided(id),
                durabilityIn(decider),
                (_, outcome) ->
                        done.accept(
                                switch (outcome) {
                                    case CONFIRMED -> Decision.ABORTED;
                                    case REJECTED -> Decision.COMMITTED;
                                    case FAILED -> Decision.UNKNOWN;
                                }));
    }

    /// @param done receives whether all groups have applied the decision
    public void resolve(
            CommitId id, boolean committed, List<Integer> groups, Consumer<Boolean> done) {
        if (groups.isEmpty()) {
            done.accept(true);
            return;
        }
        List<PublishOutcome> outcomes = new ArrayList<>();
        PublishListener listener =
                (_, outcome) -> {
                    outcomes.add(outcome);
                    if (outcomes.size() == groups.size()) {
                        done.accept(!outcomes.contains(PublishOutcome.FAILED));
                    }
                };
        for (int group : groups) {
            send(group, new Resolve(id, committed), durabilityIn(group), listener);
        }
    }

    /// Needs no retry: the decider's leader finds a decision that remains.
    public void forget(CommitId id, int decider) {
        send(decider, new ForgetDecision(id), Durability.LEADER_MEMORY, (_, _) -> {});
    }

    private void send(
            int group, QueueCommand command, Durability durability, PublishListener listener) {
        QueueIngress ingress = ingresses.apply(group);
        ingress.submit(command, durability, this, listener);
        ingress.flush();
    }

    @Override
    public void onPublishCompleted(
            PublishListener listener, long sequence, int bytes, PublishOutcome outcome) {
        listener.onPublishOutcome(sequence, outcome);
    }
}
