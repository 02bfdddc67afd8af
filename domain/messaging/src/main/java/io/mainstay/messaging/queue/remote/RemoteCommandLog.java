package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.state.PublishReply;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The log of a raft group as a node writes messages to it that may not lead the group. Thread-safe.
///
/// What was not answered is sent again to whoever leads next, in order and under its number: the log takes it once ([io.mainstay.messaging.queue.command.QueueCommand.Numbered]),
/// and nothing before what was sent earlier.
final class RemoteCommandLog implements QueueCommandLog, LeaderChannel.Listener {

    /// Guards everything here, so that an opening line finds all of it. Never held where somebody is answered.
    private final LeaderChannel channel;

    private final RemoteSessionManager manager;

    /// In their order.
    private final ArrayDeque<PendingProposal> inFlight = new ArrayDeque<>();

    private long sender;
    private long lastNumber;
    private long lastCall;

    /// Nobody has led the group for so long that nobody waits any more.
    private boolean timedOut;

    private static final class PendingProposal {
        final Proposal proposal;
        final long newestQueue;
        long number;

        /// How often it was sent under its present number.
        int attempts;

        /// The leader's final rejection, held until all parcels before this one have a response.
        ProposalOutcome.@Nullable Rejected rejection;

        /// Of the latest attempt: answers to earlier ones mean nothing.
        long call;

        PendingProposal(Proposal proposal, long newestQueue) {
            this.proposal = proposal;
            this.newestQueue = newestQueue;
        }
    }

    RemoteCommandLog(RemoteSessionManager manager, int group) {
        this.manager = manager;
        this.channel = new LeaderChannel(manager, group, Runnable::run, this);
        this.sender = manager.nextId();
    }

    @Override
    public void propose(Proposal proposal, long newestQueue) {
        boolean rejected;
        synchronized (channel) {
            rejected = timedOut && !channel.isOpen();
            if (!rejected) {
                PendingProposal item = new PendingProposal(proposal, newestQueue);
                item.number = ++lastNumber;
                inFlight.add(item);
                send(item);
            }
        }
        if (rejected) {
            proposal.completion().onComplete(leaderlessOutcome(proposal));
        }
    }

    @Override
    public void propose(Proposal proposal) {
        propose(proposal, 0);
    }

    @Override
    public void proposeFreeing(Proposal proposal) {
        throw new Check.InvariantViolation(
                "Only the leader may propose control commands in raft group " + channel.group);
    }

    @Override
    public long leaderlessMs() {
        synchronized (channel) {
            return inFlight.isEmpty() ? 0 : manager.waitedMs(channel);
        }
    }

    private void send(PendingProposal item) {
        item.call = ++lastCall;
        // A closed line drops it, and sends it again when it opens.
        item.attempts += channel.isOpen() ? 1 : 0;
        item.rejection = null;
        channel.send(
                new SessionRequest.Propose(
                        item.call,
                        sender,
                        item.number,
                        item.newestQueue,
                        manager.revision(),
                        item.proposal.durability(),
                        item.proposal.commands()));
    }

    @Override
    public void onOpened() {
        timedOut = false;
        inFlight.forEach(this::send);
    }

    @Override
    public void onResponse(SessionResponse response) {
        SessionResponse.Proposed proposed = (SessionResponse.Proposed) response;
        List<Runnable> completions = new ArrayList<>(1);
        synchronized (channel) {
            PendingProposal item = findByCall(proposed.call());
            ProposalOutcome outcome = item == null ? null : finalOutcome(item, proposed.outcome());
            if (item == null || outcome == null) {
                return;
            }
            if (outcome instanceof ProposalOutcome.Rejected rejection) {
                item.rejection = rejection;
            } else {
                inFlight.remove(item);
                completions.add(() -> item.proposal.completion().onComplete(outcome));
            }
            removeRejected(completions);
        }
        completions.forEach(Runnable::run);
    }

    /// A rejected number never enters the log, so the parcels behind it need new ones. That must
    /// wait for those in front of it: they may be in the log, and would be stored twice.
    private void removeRejected(List<Runnable> completions) {
        boolean removed = false;
        for (PendingProposal first = inFlight.peek();
                first != null && first.rejection != null;
                first = inFlight.peek()) {
            ProposalOutcome rejection = first.rejection;
            Proposal proposal = inFlight.remove().proposal;
            completions.add(() -> proposal.completion().onComplete(rejection));
            removed = true;
        }
        if (removed) {
            restartNumbering();
        }
    }

    private @Nullable PendingProposal findByCall(long call) {
        for (PendingProposal item : inFlight) {
            if (item.call == call) {
                return item;
            }
        }
        return null;
    }

    /// What its publishers are told; `null` if it must be sent again.
    private @Nullable ProposalOutcome finalOutcome(PendingProposal item, ProposalOutcome outcome) {
        return switch (outcome) {
            case ProposalOutcome.Applied(long offset, List<Object> replies) -> {
                if (replies.getFirst() != PublishReply.MISSING) {
                    yield new ProposalOutcome.Applied(offset, replies.subList(1, replies.size()));
                }
                if (item == inFlight.peek()) {
                    // The log has lost what came before: that was content with the leader's memory.
                    restartNumbering();
                }
                yield null;
            }
            // Of a first attempt nothing can be in the log already.
            case ProposalOutcome.Rejected(Reason reason, String _)
                    when reason == Reason.DISK_FULL && item.attempts == 1 ->
                    outcome;
            default -> {
                channel.onDisconnected();
                yield null;
            }
        };
    }

    /// Counts from 1 on, under another name, and sends everything that is unanswered: none of it is in the log, nor will be under the name before.
    private void restartNumbering() {
        sender = manager.nextId();
        lastNumber = 0;
        for (PendingProposal item : inFlight) {
            item.number = ++lastNumber;
            item.attempts = 0;
            send(item);
        }
    }

    @Override
    public void onBatchEnd() {}

    @Override
    public void onLeaderTimeout() {
        List<PendingProposal> expired;
        synchronized (channel) {
            if (channel.isOpen()) {
                return;
            }
            timedOut = true;
            expired = new ArrayList<>(inFlight);
            inFlight.clear();
            // Some may be in the log, or come there yet.
            sender = manager.nextId();
            lastNumber = 0;
        }
        expired.forEach(item -> item.proposal.completion().onComplete(leaderlessOutcome(item.proposal)));
    }

    /// What goes to queues that are gone is in no queue, and confirmed.
    private ProposalOutcome leaderlessOutcome(Proposal proposal) {
        if (GroupKind.SCRATCH.has(channel.group)) {
            return new ProposalOutcome.Applied(
                    -1, Collections.nCopies(proposal.count(), PublishReply.STORED));
        }
        return new ProposalOutcome.Unknown("timed out waiting for a leader of the queue's raft group");
    }
}
