package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.queue.ingress.CommandLog;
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
final class FarLog implements CommandLog, FarLine.Hearer {

    /// Guards everything here, so that an opening line finds all of it. Never held where somebody is answered.
    private final FarLine line;

    private final FarSessions lines;

    /// In their order.
    private final ArrayDeque<Parcel> unanswered = new ArrayDeque<>();

    private long sender;
    private long lastNumber;
    private long lastCall;

    /// Nobody has led the group for so long that nobody waits any more.
    private boolean givenUp;

    private static final class Parcel {
        final Proposal proposal;
        final long newestQueue;
        long number;

        /// How often it was sent under its present number.
        int attempts;

        /// The leader's final rejection, held until all parcels before this one have a response.
        ProposalOutcome.@Nullable Rejected rejection;

        /// Of the latest attempt: answers to earlier ones mean nothing.
        long call;

        Parcel(Proposal proposal, long newestQueue) {
            this.proposal = proposal;
            this.newestQueue = newestQueue;
        }
    }

    FarLog(FarSessions lines, int group) {
        this.lines = lines;
        this.line = new FarLine(lines, group, Runnable::run, this);
        this.sender = lines.name();
    }

    @Override
    public void propose(Proposal proposal, long newestQueue) {
        boolean refused;
        synchronized (line) {
            refused = givenUp && !line.isOpen();
            if (!refused) {
                Parcel parcel = new Parcel(proposal, newestQueue);
                parcel.number = ++lastNumber;
                unanswered.add(parcel);
                send(parcel);
            }
        }
        if (refused) {
            proposal.completion().onComplete(away(proposal));
        }
    }

    @Override
    public void propose(Proposal proposal) {
        propose(proposal, 0);
    }

    @Override
    public void proposeFreeing(Proposal proposal) {
        throw new Check.InvariantViolation(
                "only its leader decides for itself in raft group " + line.group);
    }

    @Override
    public long leaderlessMs() {
        synchronized (line) {
            return unanswered.isEmpty() ? 0 : lines.waitedMs(line);
        }
    }

    private void send(Parcel parcel) {
        parcel.call = ++lastCall;
        // A closed line drops it, and sends it again when it opens.
        parcel.attempts += line.isOpen() ? 1 : 0;
        parcel.rejection = null;
        line.ask(
                new Ask.Propose(
                        parcel.call,
                        sender,
                        parcel.number,
                        parcel.newestQueue,
                        lines.revision(),
                        parcel.proposal.durability(),
                        parcel.proposal.commands()));
    }

    @Override
    public void opened() {
        givenUp = false;
        unanswered.forEach(this::send);
    }

    @Override
    public void told(Tell tell) {
        Tell.Proposed told = (Tell.Proposed) tell;
        List<Runnable> completions = new ArrayList<>(1);
        synchronized (line) {
            Parcel parcel = of(told.call());
            ProposalOutcome outcome = parcel == null ? null : last(parcel, told.outcome());
            if (parcel == null || outcome == null) {
                return;
            }
            if (outcome instanceof ProposalOutcome.Rejected rejection) {
                parcel.rejection = rejection;
            } else {
                unanswered.remove(parcel);
                completions.add(() -> parcel.proposal.completion().onComplete(outcome));
            }
            removeRejected(completions);
        }
        completions.forEach(Runnable::run);
    }

    /// A rejected number never enters the log, so the parcels behind it need new ones. That must
    /// wait for those in front of it: they may be in the log, and would be stored twice.
    private void removeRejected(List<Runnable> completions) {
        boolean removed = false;
        for (Parcel first = unanswered.peek();
                first != null && first.rejection != null;
                first = unanswered.peek()) {
            ProposalOutcome rejection = first.rejection;
            Proposal proposal = unanswered.remove().proposal;
            completions.add(() -> proposal.completion().onComplete(rejection));
            removed = true;
        }
        if (removed) {
            beginAnew();
        }
    }

    private @Nullable Parcel of(long call) {
        for (Parcel parcel : unanswered) {
            if (parcel.call == call) {
                return parcel;
            }
        }
        return null;
    }

    /// What its publishers are told; `null` if it must be sent again.
    private @Nullable ProposalOutcome last(Parcel parcel, ProposalOutcome outcome) {
        return switch (outcome) {
            case ProposalOutcome.Applied(long offset, List<Object> replies) -> {
                if (replies.getFirst() != PublishReply.MISSING) {
                    yield new ProposalOutcome.Applied(offset, replies.subList(1, replies.size()));
                }
                if (parcel == unanswered.peek()) {
                    // The log has lost what came before: that was content with the leader's memory.
                    beginAnew();
                }
                yield null;
            }
            // Of a first attempt nothing can be in the log already.
            case ProposalOutcome.Rejected(Reason reason, String _)
                    when reason == Reason.DISK_FULL && parcel.attempts == 1 ->
                    outcome;
            default -> {
                line.ended();
                yield null;
            }
        };
    }

    /// Counts from 1 on, under another name, and sends everything that is unanswered: none of it is in the log, nor will be under the name before.
    private void beginAnew() {
        sender = lines.name();
        lastNumber = 0;
        for (Parcel parcel : unanswered) {
            parcel.number = ++lastNumber;
            parcel.attempts = 0;
            send(parcel);
        }
    }

    @Override
    public void toldAll() {}

    @Override
    public void givenUp() {
        List<Parcel> late;
        synchronized (line) {
            if (line.isOpen()) {
                return;
            }
            givenUp = true;
            late = new ArrayList<>(unanswered);
            unanswered.clear();
            // Some may be in the log, or come there yet.
            sender = lines.name();
            lastNumber = 0;
        }
        late.forEach(parcel -> parcel.proposal.completion().onComplete(away(parcel.proposal)));
    }

    /// What goes to queues that are gone is in no queue, and confirmed.
    private ProposalOutcome away(Proposal proposal) {
        if (GroupKind.SCRATCH.has(line.group)) {
            return new ProposalOutcome.Applied(
                    -1, Collections.nCopies(proposal.count(), PublishReply.STORED));
        }
        return new ProposalOutcome.Unknown("nobody has led the queue's raft group for too long");
    }
}
