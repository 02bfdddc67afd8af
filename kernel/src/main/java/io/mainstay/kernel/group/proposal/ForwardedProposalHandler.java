package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.LargePayload;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.kernel.group.transport.RaftOutbox;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Handles, on the leader, the proposals that followers forward. Confined to the driver thread.
///
/// A proposal is accepted at most once, and only in the term it was sent for. The sender learns the
/// outcome from the log, see [ProposalForwarder]; this class responds only with rejections and
/// upload progress.
public final class ForwardedProposalHandler {

    /// Max sender processes to track. Far more than there are replicas, because each may restart
    /// during the term.
    private static final int MAX_SENDERS = 64;

    private final ProposalTarget group;
    private final ProposalQueue queue;
    private final RaftOutbox outbox;
    private final PayloadUploads uploads;

    /// Deduplication state of one term, by sender incarnation.
    private final Map<Long, SenderState> senders = new LinkedHashMap<>(16, 0.75f, true);

    private int sendersTerm = -1;

    public ForwardedProposalHandler(ProposalTarget group, ProposalQueue queue, RaftOutbox outbox) {
        this.group = group;
        this.queue = queue;
        this.outbox = outbox;
        this.uploads = new PayloadUploads(group.largeCommands());
    }

    public void onProposal(int node, RaftFrame frame) {
        RaftFrame.ForwardedProposal forwarded = RaftFrame.ForwardedProposal.read(frame.body());
        SenderState sender = senderState(node, frame, forwarded);
        if (sender != null && !isDuplicate(node, frame, forwarded, sender)) {
            accept(node, frame, forwarded, sender, null);
        }
    }

    /// Collects the payload of a large proposal, and accepts the proposal with the last chunk.
    public void onChunk(int node, RaftFrame frame) {
        RaftFrame.PayloadChunk chunk = RaftFrame.PayloadChunk.read(frame.body());
        RaftFrame.ForwardedProposal forwarded = RaftFrame.ForwardedProposal.read(frame.body());
        SenderState sender = senderState(node, frame, forwarded);
        if (sender == null) {
            return;
        }
        int received = chunk.payloadBytes();
        if (!isDuplicate(node, frame, forwarded, sender)) {
            PayloadUploads.Key key =
                    new PayloadUploads.Key(frame.incarnation(), forwarded.number());
            received = uploads.add(key, chunk, group.clock().nanoTime());
            if (received < 0) {
                ProposalOutcome.Rejected rejected =
                        group.largeCommands().overloaded(chunk.payloadBytes());
                sender.numbers.add(forwarded.number());
                sender.rejected.put(forwarded.number(), rejected);
                reject(node, frame, forwarded, rejected);
                return;
            }
            if (received == chunk.payloadBytes()) {
                accept(
                        node,
                        frame,
                        forwarded,
                        sender,
                        new LargePayload(uploads.take(key), chunk.isStored()));
            }
        }
        outbox.sendResponse(node, frame.payloadReceived(forwarded.number(), received), 0);
    }

    /// Frees the memory of payloads that will not be completed here.
    public void expireUploads() {
        if (group.isFenced() || group.activeLeaderTerm() != sendersTerm) {
            uploads.clear();
        } else {
            uploads.expire(group.clock().nanoTime());
        }
    }

    /// Returns the sender's deduplication state for this term, or `null` if the frame was rejected.
    private @Nullable SenderState senderState(
            int node, RaftFrame frame, RaftFrame.ForwardedProposal forwarded) {
        int leaderTerm = group.activeLeaderTerm();
        if (leaderTerm < 0 || !group.rules().acceptsTerm(leaderTerm, frame.correlationId())) {
            // The sender will soon learn the later term. A proposal for an earlier term must never
            // be appended.
            reject(
                    node,
                    frame,
                    forwarded,
                    new ProposalOutcome.Rejected(
                            Reason.NOT_LEADER,
                            "raft group " + group.name() + " has another leader"));
            return null;
        }
        if (sendersTerm != leaderTerm) {
            senders.clear();
            uploads.clear();
            sendersTerm = leaderTerm;
        }
        SenderState state = senders.computeIfAbsent(frame.incarnation(), key -> new SenderState());
        if (senders.size() > MAX_SENDERS) {
            senders.remove(senders.keySet().iterator().next());
        }
        return state;
    }

    /// Whether the proposal was already accepted or rejected. Resends an earlier rejection.
    private boolean isDuplicate(
            int node, RaftFrame frame, RaftFrame.ForwardedProposal forwarded, SenderState sender) {
        if (!group.rules().isDuplicate(sender.isDuplicateOrStale(forwarded))) {
            return false;
        }
        ProposalOutcome.Rejected earlierRejection = sender.rejected.get(forwarded.number());
        if (earlierRejection != null) {
            reject(node, frame, forwarded, earlierRejection);
        }
        return true;
    }

    /// @param payload the payload of a large proposal; its memory reservation ends when the
    ///     proposal completes
    private void accept(
            int node,
            RaftFrame frame,
            RaftFrame.ForwardedProposal forwarded,
            SenderState sender,
            @Nullable LargePayload payload) {
        sender.numbers.add(forwarded.number());
        Proposal.Completion completion =
                outcome -> {
                    if (payload != null) {
                        group.largeCommands().release(payload.length());
                    }
                    if (outcome instanceof ProposalOutcome.Rejected rejected) {
                        reject(node, frame, forwarded, rejected);
                    }
                };
        Proposal proposal =
                Proposal.forwarded(
                        node,
                        forwarded.number(),
                        forwarded.commands(),
                        forwarded.count(),
                        forwarded.level(),
                        payload,
                        sendersTerm,
                        completion);
        ProposalOutcome.Rejected rejected = queue.checkAdmission(proposal, forwarded.freeing());
        if (rejected == null) {
            queue.enqueue(proposal);
        } else {
            // The rejection promises that the proposal is never applied, so a duplicate of the
            // frame must be rejected too.
            sender.rejected.put(forwarded.number(), rejected);
            completion.onComplete(rejected);
        }
    }

    private void reject(
            int node,
            RaftFrame frame,
            RaftFrame.ForwardedProposal forwarded,
            ProposalOutcome.Rejected rejected) {
        ByteBuffer response = frame.rejection(forwarded.number(), rejected);
        outbox.sendResponse(node, response, 0);
    }

    /// The proposals that one sender process has forwarded in this term.
    private static final class SenderState {
        private final Set<Long> numbers = new HashSet<>();
        private final Map<Long, ProposalOutcome.Rejected> rejected = new HashMap<>();
        private long lowestPending;

        /// Whether the proposal was seen before, or its sender already has the outcome.
        boolean isDuplicateOrStale(RaftFrame.ForwardedProposal forwarded) {
            if (forwarded.lowestPending() > lowestPending) {
                lowestPending = forwarded.lowestPending();
                numbers.removeIf(number -> number < lowestPending);
                rejected.keySet().removeIf(number -> number < lowestPending);
            }
            return forwarded.number() < lowestPending || numbers.contains(forwarded.number());
        }
    }
}
