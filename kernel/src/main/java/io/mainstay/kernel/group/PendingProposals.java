package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/// Proposals that this member has appended as the leader and not applied yet, by their offsets. Each is answered once. Thread-safe.
final class PendingProposals {

    private final LocalGroup group;
    private final ConcurrentHashMap<Long, Pending> byOffset = new ConcurrentHashMap<>();

    /// @param term the term in which it was appended: another term's entry at its offset means that
    ///     it is lost
    /// @param acknowledged its proposer was told that it is accepted
    record Pending(Proposal proposal, int term, boolean acknowledged) {}

    PendingProposals(LocalGroup group) {
        this.group = group;
    }

    void add(long offset, Proposal proposal, int term) {
        byOffset.put(offset, new Pending(proposal, term, false));
    }

    /// Who takes one has to [end][#complete] it.
    @Nullable Pending remove(long offset) {
        return byOffset.remove(offset);
    }

    boolean has(long offset, int term) {
        Pending waiting = byOffset.get(offset);
        return waiting != null && waiting.term == term;
    }

    /// Whether all entries of the batch may be applied before they are synced. What an earlier term or an earlier process left may not.
    boolean isMemoryOnly(BatchRef batch) {
        if (batch.lastOffset >= group.memoryOnlyEnd) {
            return false;
        }
        for (long offset = batch.baseOffset; offset <= batch.lastOffset; offset++) {
            Pending waiting = byOffset.get(offset);
            if (waiting == null
                    || waiting.term != batch.epoch
                    || waiting.proposal.durability().requiresSyncBeforeApply()) {
                return false;
            }
        }
        return true;
    }

    /// Answers what is durable to the level that it asked for. Its bytes count as under way until it is applied: who asks for little is
    /// slowed down all the same.
    void acknowledgeEarly(long offset) {
        Pending waiting = byOffset.get(offset);
        if (waiting != null
                && !waiting.acknowledged
                && byOffset.replace(
                        offset, waiting, new Pending(waiting.proposal, waiting.term, true))) {
            ProposalOutcome accepted = new ProposalOutcome.Accepted(offset);
            group.runCallback("proposal callback", () -> waiting.proposal.completion().onComplete(accepted));
        }
    }

    /// The last word on one that was taken. Who was answered early hears nothing more; only its bytes are not under way any more.
    void complete(Pending pending, ProposalOutcome outcome) {
        if (pending.acknowledged) {
            group.pendingBytes.addAndGet(-pending.proposal.bytes());
        } else {
            group.complete(pending.proposal, outcome);
        }
    }

    /// Whatever was appended may still be committed, by a later leader too: nobody here will know.
    void failAll(String reason) {
        for (Long offset : List.copyOf(byOffset.keySet())) {
            Pending lost = remove(offset);
            if (lost != null) {
                complete(lost, new ProposalOutcome.Unknown(reason));
            }
        }
    }
}
