package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction.Settled;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.command.QueueCommandCodec;
import io.mainstay.messaging.queue.ingress.Ingress;
import io.mainstay.messaging.queue.ingress.Ingress.TargetedMessage;
import io.mainstay.messaging.queue.state.PublishReply;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The step of a transaction in one raft group, with its messages and acknowledgements. What is returned or rejected follows once that is applied. A step that does
/// not fit an entry of the log goes in parts ([LargeCommit]).
final class CommitStep {

    private final Dispatcher dispatcher;
    private final Ingress ingress;

    /// Who has in hand what the session took one by one.
    private final Getting getter;

    private final List<TargetedMessage> messages;
    private final List<Settled> settles;
    private final Durability level;

    /// `null`: it is not sent again.
    private final @Nullable Numbered numbered;

    private final Consumer<CommitResult> done;
    private final List<Taken> acked = new ArrayList<>();

    /// Settled when the rest is applied.
    private final List<Settled> others = new ArrayList<>();

    /// What was in hand of a queue.
    private record Taken(LedQueue queue, long sequence) {}

    CommitStep(
            Dispatcher dispatcher,
            Ingress ingress,
            Getting getter,
            List<TargetedMessage> messages,
            List<Settled> settles,
            Durability level,
            @Nullable Numbered numbered,
            Consumer<CommitResult> done) {
        this.dispatcher = dispatcher;
        this.ingress = ingress;
        this.getter = getter;
        this.messages = messages;
        this.settles = settles;
        this.level = level;
        this.numbered = numbered;
        this.done = done;
    }

    void begin() {
        dispatcher.request(this::commit, () -> done.accept(CommitResult.AWAY));
    }

    /// Apply thread.
    private void commit() {
        if (getter.outlet.ended()) {
            // The session goes on elsewhere, and asks there.
            done.accept(CommitResult.AWAY);
            return;
        }
        Map<Long, Settles> acks = new TreeMap<>();
        for (Settled one : settles) {
            LedQueue queue = dispatcher.use(one.queue().id());
            if (queue == null) {
                continue;
            }
            if (one.settlement() != Settlement.ACK || !queue.logsAcks()) {
                others.add(one);
            } else if (queue.takeInHand(holder(one), one.sequence())) {
                acked.add(new Taken(queue, one.sequence()));
                acks.computeIfAbsent(one.queue().id(), id -> new Settles()).add(one.sequence());
            }
        }
        List<QueueCommand> commands = new ArrayList<>();
        acks.forEach((queue, its) -> commands.addAll(its.take(queue)));
        if (bytes(messages, commands) <= Proposal.MAX_BYTES) {
            ingress.atomic(
                    numbered,
                    messages,
                    commands,
                    level,
                    outcome ->
                            dispatcher.request(
                                    () -> committed(result(outcome)),
                                    () -> done.accept(result(outcome))));
        } else {
            new LargeCommit(
                            dispatcher,
                            ingress,
                            level,
                            numbered,
                            messages,
                            commands,
                            this::committed,
                            () -> done.accept(CommitResult.AWAY))
                    .begin();
        }
    }

    private Holder holder(Settled one) {
        return one.consumer() instanceof ConsumerHandle handle ? handle.holder() : getter;
    }

    private static long bytes(List<TargetedMessage> messages, List<QueueCommand> commands) {
        long bytes = QueueCommandCodec.NUMBERED_BYTES;
        for (TargetedMessage message : messages) {
            bytes += Proposal.COMMAND_HEADER_BYTES + message.commandBytes();
        }
        for (QueueCommand command : commands) {
            bytes += QueueCommandCodec.bytes(command);
        }
        return bytes;
    }

    static CommitResult result(ProposalOutcome outcome) {
        return switch (outcome) {
            case ProposalOutcome.Applied(long _, List<Object> replies) ->
                    replies.contains(PublishReply.MISSING)
                            ? CommitResult.FORGOTTEN
                            : replies.contains(PublishReply.INCOMPLETE)
                                    ? CommitResult.FAILED
                                    : replies.contains(PublishReply.REFUSED)
                                            ? CommitResult.REFUSED
                                            : CommitResult.DONE;
            case ProposalOutcome.Rejected(ProposalOutcome.Reason reason, String _) ->
                    reason == ProposalOutcome.Reason.DISK_FULL ? CommitResult.FAILED : CommitResult.AWAY;
            case ProposalOutcome.Unknown _ -> CommitResult.AWAY;
            case ProposalOutcome.Accepted _ -> CommitResult.FAILED;
        };
    }

    /// Apply thread.
    private void committed(CommitResult result) {
        if (result != CommitResult.DONE && result != CommitResult.REFUSED) {
            for (Taken one : acked) {
                // Whoever leads the queue anew knows nothing of it, and has it among its messages
                // if it is not settled after all.
                one.queue.giveInHandBack(one.sequence);
                dispatcher.touch(one.queue);
            }
        } else {
            for (Taken one : acked) {
                one.queue.committed(one.sequence);
            }
            for (Settled one : others) {
                LedQueue queue = dispatcher.use(one.queue().id());
                if (queue != null) {
                    queue.settle(holder(one), one.sequence(), one.settlement());
                }
            }
        }
        done.accept(result);
    }
}
