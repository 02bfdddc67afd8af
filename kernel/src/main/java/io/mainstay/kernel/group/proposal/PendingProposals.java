package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.log.BatchRef;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/// Proposals that this replica has appended as the leader and not yet applied, by offset. Each is
/// completed exactly once. Thread-safe.
public final class PendingProposals {

    private final ProposalTarget group;
    private final ProposalQueue queue;
    private final ConcurrentHashMap<Long, Pending> byOffset = new ConcurrentHashMap<>();

    /// The offset after the last [io.mainstay.kernel.group.Durability#LEADER_MEMORY] entry in the
    /// page cache, which a sole voter may apply before the sync. Written by the driver.
    private volatile long memoryOnlyEnd;

    /// @param term the term of the append; an entry of another term at its offset means that the
    ///     proposal is lost
    public record Pending(Proposal proposal, int term, long appendedNanos) {}

    PendingProposals(ProposalTarget group, ProposalQueue queue) {
        this.group = group;
        this.queue = queue;
    }

    public long memoryOnlyEnd() {
        return memoryOnlyEnd;
    }

    public void setMemoryOnlyEnd(long offset) {
        memoryOnlyEnd = offset;
    }

    public void add(long offset, Proposal proposal, int term, long appendedNanos) {
        byOffset.put(offset, new Pending(proposal, term, appendedNanos));
    }

    /// Removes a proposal. The caller must [#complete] it.
    public @Nullable Pending remove(long offset) {
        return byOffset.remove(offset);
    }

    /// Whether all entries of the batch may be applied before they are synced. Entries of an
    /// earlier term or process may not.
    public boolean isMemoryOnly(BatchRef batch) {
        if (batch.lastOffset >= memoryOnlyEnd) {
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

    /// Completes a removed proposal.
    public void complete(Pending pending, ProposalOutcome outcome) {
        if (outcome instanceof ProposalOutcome.Applied) {
            group.metrics()
                    .onCommitted(
                            pending.proposal, group.clock().nanoTime() - pending.appendedNanos);
        }
        queue.complete(pending.proposal, outcome);
    }

    /// Completes all proposals as unknown: a later leader may still commit them, and this replica
    /// will not find out.
    public void failAll(String reason) {
        for (Long offset : List.copyOf(byOffset.keySet())) {
            Pending lost = remove(offset);
            if (lost != null) {
                complete(lost, new ProposalOutcome.Unknown(reason));
            }
        }
    }
}
