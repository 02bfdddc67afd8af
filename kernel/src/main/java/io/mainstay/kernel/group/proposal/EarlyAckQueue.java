package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.log.BatchRef;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Predicate;

/// Acknowledges proposals whose durability level does not require them to be applied first, in
/// append order. Confined to the driver thread.
public final class EarlyAckQueue {

    private final ProposalTarget group;
    private final PendingProposals pending;
    private final Queue<Appended> awaitingQuorum = new ArrayDeque<>();
    private final Queue<Appended> awaitingSync = new ArrayDeque<>();

    public EarlyAckQueue(ProposalTarget group, PendingProposals pending) {
        this.group = group;
        this.pending = pending;
    }

    public void add(Durability level, long offset, int term) {
        Appended appended = new Appended(offset, term);
        switch (level) {
            case QUORUM_MEMORY -> awaitingQuorum.add(appended);
            case LEADER_FSYNC -> awaitingSync.add(appended);
            case QUORUM_FSYNC, LEADER_MEMORY -> {}
        }
    }

    /// Acknowledges the proposals that have reached their durability level. Call after the journal
    /// was flushed: data that is acknowledged as in memory is then in the page cache, and survives
    /// a crash of this process.
    public void acknowledge() {
        // Followers sync before they acknowledge, so this is later than the level requires. A sole
        // voter acknowledges as soon as it has written the entry.
        acknowledge(awaitingQuorum, batch -> batch.lastOffset < group.log().committedEnd());
        acknowledge(awaitingSync, batch -> batch.recordEnd <= group.journal().synced());
    }

    /// Whether a proposal waits for a sync of the journal.
    public boolean isWaitingForSync() {
        return !awaitingSync.isEmpty();
    }

    private void acknowledge(Queue<Appended> waiting, Predicate<BatchRef> reached) {
        for (Appended first = waiting.peek(); first != null; first = waiting.peek()) {
            if (pending.has(first.offset, first.term)) {
                BatchRef batch = group.log().batchContaining(first.offset);
                if (batch == null || batch.epoch != first.term || !reached.test(batch)) {
                    return;
                }
                pending.acknowledgeEarly(first.offset);
            }
            waiting.remove();
        }
    }

    private record Appended(long offset, int term) {}
}
