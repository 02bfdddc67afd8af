package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.command.QueueCommandCodec;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.messaging.queue.leader.PreparedAcks.AckedMessage;
import io.mainstay.messaging.queue.state.PublishReply;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// Commits a transaction's messages, acks and rejects in one raft group. Requeues follow once
/// those are applied. A step that exceeds one log entry uses a [MultiEntryCommit].
final class QueueCommitStep {

    private final QueueDispatcher dispatcher;
    private final QueueIngress ingress;

    /// The owner of the session's unacked `basic.get` messages.
    private final BasicGetOwner getOwner;

    private final List<TargetedMessage> messages;
    private final List<PendingSettlement> settles;
    private final Durability durability;

    /// `null` outside a two-phase commit.
    private final @Nullable CommitRole role;

    /// `null` if the step is never retried.
    private final @Nullable Numbered numbered;

    private final Consumer<CommitResult> done;
    private final List<AckedMessage> acked = new ArrayList<>();

    /// The owner of each message in `acked`.
    private final List<DeliveryOwner> owners = new ArrayList<>();

    /// The part of `acked` that has no dead letter to wait for.
    private final List<AckedMessage> removed = new ArrayList<>();

    /// Settlements that run after the rest has been applied.
    private final List<PendingSettlement> deferred = new ArrayList<>();

    QueueCommitStep(
            QueueDispatcher dispatcher,
            QueueIngress ingress,
            BasicGetOwner getOwner,
            List<TargetedMessage> messages,
            List<PendingSettlement> settles,
            Durability durability,
            @Nullable CommitRole role,
            @Nullable Numbered numbered,
            Consumer<CommitResult> done) {
        this.dispatcher = dispatcher;
        this.ingress = ingress;
        this.getOwner = getOwner;
        this.messages = messages;
        this.settles = settles;
        this.durability = durability;
        this.role = role;
        this.numbered = numbered;
        this.done = done;
    }

    void start() {
        dispatcher.request(this::commit, () -> done.accept(CommitResult.NOT_LEADER));
    }

    /// Apply thread only.
    private void commit() {
        if (getOwner.outbox.isClosed()) {
            // The session has moved and retries the commit there.
            done.accept(CommitResult.NOT_LEADER);
            return;
        }
        Map<Long, PendingSettlements> acks = new TreeMap<>();
        boolean ownsAcked = true;
        List<QueueCommand> commands = new ArrayList<>();
        for (PendingSettlement item : settles) {
            AbstractLeaderQueue queue = dispatcher.markAndGet(item.queue().id());
            if (queue == null) {
                continue;
            }
            if (!queue.logsAcks() || !(item.isLogged() || item.isReject())) {
                deferred.add(item);
            } else if (take(queue, item)) {
                acked.add(new AckedMessage(queue, item.sequence()));
                owners.add(ownerOf(item));
                boolean isJms = item.settlement() == Settlement.REJECT_JMS;
                if (isJms
                        || (item.isReject()
                                && queue.view.settings().deadLetterExchange() != null)) {
                    commands.add(BeginHandoff.ofReject(queue.view.id(), item.sequence(), isJms));
                } else {
                    removed.add(acked.getLast());
                    acks.computeIfAbsent(item.queue().id(), id -> new PendingSettlements())
                            .add(item.sequence());
                }
            } else {
                ownsAcked = false;
            }
        }

        acks.forEach((queue, queueAcks) -> commands.addAll(queueAcks.drain(queue)));
        List<QueueCommand> prefix = new ArrayList<>(2);
        if (numbered != null) {
            prefix.add(numbered);
        }
        long bytes = encodedBytes(messages, commands);
        boolean isStrict = CommitRole.keepsDeliveries(role) || isStrict() || dependsOnDeliveries();

        // Acks make space only if they precede the messages, or if the commit has two phases.
        boolean countsAcks = bytes <= Proposal.MAX_BYTES / 2 || role != null;
        long[] space = neededSpace(countsAcks);
        if (isStrict || tracksGaps() || space.length > 0) {
            boolean mayCommit =
                    (ownsAcked || !isStrict)
                            && dispatcher.publisherReservations().reserve(this, messages);
            prefix.add(new QueueCommand.Guard(mayCommit, space));
            bytes += QueueCommandCodec.maxEncodedBytes(prefix.getLast());
        }
        if (role != null) {
            prefix.add(role.toCommand());
            bytes += QueueCommandCodec.maxEncodedBytes(prefix.getLast());
        }
        if (bytes <= Proposal.MAX_BYTES) {
            if (space.length > 0 && role == null) {
                prefix.addAll(commands);
                commands.clear();
            }
            ingress.proposeAtomically(
                    prefix,
                    messages,
                    commands,
                    durability,
                    outcome ->
                            dispatcher.request(
                                    () -> onCommitted(toResult(outcome)),
                                    () -> done.accept(toResult(outcome))));
        } else {
            new MultiEntryCommit(
                            dispatcher,
                            ingress,
                            durability,
                            prefix,
                            messages,
                            commands,
                            this::toResult,
                            this::onCommitted,
                            () -> done.accept(CommitResult.NOT_LEADER))
                    .start();
        }
    }

    private boolean take(AbstractLeaderQueue queue, PendingSettlement item) {
        return CommitRole.keepsDeliveries(role) && queue instanceof LeaderQueue leader
                ? leader.locks.lock(ownerOf(item), item.sequence())
                : queue.takeForTransaction(ownerOf(item), item.sequence(), !item.isReject());
    }

    /// Whether the ack of a message that the client has lost aborts the transaction, as in JMS.
    private boolean isStrict() {
        for (TargetedMessage message : messages) {
            for (int i = 0; i < message.targets().length; i += 2) {
                AbstractLeaderQueue queue = dispatcher.queue(message.targets()[i]);
                if (queue != null && queue.view.isJms()) {
                    return true;
                }
            }
        }
        return settles.stream().anyMatch(PendingSettlement::isAllOrNothing);
    }

    /// Whether a redelivered message would have its effects twice. Acks alone can be repeated.
    private boolean dependsOnDeliveries() {
        return !settles.isEmpty()
                && (role != null
                        || !messages.isEmpty()
                        || settles.stream().anyMatch(PendingSettlement::isReject));
    }

    private boolean tracksGaps() {
        for (TargetedMessage each : messages) {
            if (each.message().publishId() instanceof PublishId id && id.tracksGaps()) {
                return true;
            }
        }
        return false;
    }

    /// Returns [QueueCommand.Guard#space] for the target queues that reject publishes when full.
    private long[] neededSpace(boolean countsAcks) {
        Map<Long, long[]> space = new TreeMap<>();
        for (TargetedMessage message : messages) {
            for (int i = 0; i < message.targets().length; i += 2) {
                AbstractLeaderQueue queue = dispatcher.queue(message.targets()[i]);
                if (queue != null
                        && RejectLimits.of(queue.view.settings()).isLimited()
                        && !(message.message().publishId() instanceof PublishId stored
                                && dispatcher.hasStored(queue.view.id(), stored))) {
                    long[] triple =
                            space.computeIfAbsent(queue.view.id(), id -> new long[] {id, 0, 0});
                    triple[1]++;
                    triple[2] += message.message().bodyBytes();
                }
            }
        }
        for (AckedMessage item : removed) {
            if (countsAcks
                    && space.get(item.queue().view.id()) instanceof long[] triple
                    && item.queue() instanceof LeaderQueue queue
                    && queue.contains(item.sequence())) {
                triple[1] = Math.max(0, triple[1] - 1);
                triple[2] = Math.max(0, triple[2] - queue.entry(item.sequence()).bodyBytes());
            }
        }
        return space.values().stream().flatMapToLong(LongStream::of).toArray();
    }

    private DeliveryOwner ownerOf(PendingSettlement item) {
        return item.consumer() instanceof ConsumerHandle handle ? handle.owner() : getOwner;
    }

    private static long encodedBytes(List<TargetedMessage> messages, List<QueueCommand> commands) {
        long bytes = QueueCommandCodec.NUMBERED_BYTES;
        for (TargetedMessage message : messages) {
            bytes += Proposal.COMMAND_HEADER_BYTES + message.commandBytes();
        }
        for (QueueCommand command : commands) {
            bytes += QueueCommandCodec.maxEncodedBytes(command);
        }
        return bytes;
    }

    private CommitResult toResult(ProposalOutcome outcome) {
        return switch (outcome) {
            case ProposalOutcome.Applied(long _, List<Object> replies) ->
                    replies.contains(PublishReply.MISSING)
                            ? CommitResult.UNKNOWN_SENDER
                            : replies.contains(PublishReply.INCOMPLETE)
                                    ? CommitResult.FAILED
                                    : replies.contains(PublishReply.REJECTED)
                                            ? CommitResult.REJECTED
                                            : CommitResult.DONE;
            case ProposalOutcome.Rejected(ProposalOutcome.Reason reason, String _) ->
                    isFinal(reason) ? CommitResult.FAILED : CommitResult.NOT_LEADER;
            case ProposalOutcome.Unknown _ -> CommitResult.NOT_LEADER;
            case ProposalOutcome.Accepted _ -> CommitResult.FAILED;
        };
    }

    /// A retry opens a new session. On the same leader, only a resumable one keeps its deliveries.
    private boolean isFinal(ProposalOutcome.Reason reason) {
        return reason == ProposalOutcome.Reason.DISK_FULL
                || (reason == ProposalOutcome.Reason.OVERLOADED
                        && !getOwner.outbox.exactSettlements);
    }

    private boolean isRetried(CommitResult result) {
        return numbered != null
                && (result == CommitResult.NOT_LEADER || result == CommitResult.UNKNOWN_SENDER);
    }

    /// Apply thread only.
    private void onCommitted(CommitResult result) {
        dispatcher.publisherReservations().onCompleted(this, role);
        if (isRetried(result) && !CommitRole.keepsDeliveries(role)) {
            for (int i = 0; i < acked.size(); i++) {
                AckedMessage item = acked.get(i);
                item.queue().onTransactionRetried(owners.get(i), item.sequence());
                dispatcher.markDirty(item.queue());
            }
        } else if (role != null && !role.isDecider()) {
            dispatcher.preparedAcks().lock(role.id(), acked);
        } else if (result != CommitResult.DONE && result != CommitResult.REJECTED) {
            for (AckedMessage item : acked) {
                // A new leader does not know about this ack. It still has the message, unless the
                // commit was applied after all.
                item.queue().onTransactionFailed(item.sequence());
                dispatcher.markDirty(item.queue());
            }
        } else {
            for (AckedMessage item : acked) {
                item.queue().onTransactionCommitted(item.sequence());
            }
            for (PendingSettlement item : deferred) {
                AbstractLeaderQueue queue = dispatcher.markAndGet(item.queue().id());
                if (queue != null) {
                    queue.settle(ownerOf(item), item.sequence(), item.settlement());
                }
            }
        }
        done.accept(result);
    }
}
