package io.mainstay.kernel.group.transport;

import io.mainstay.kernel.journal.Journal;

import org.apache.kafka.common.protocol.ApiKeys;

/// The safety rules of group commit and proposal forwarding, in one place. They decide what may be
/// sent or made visible before the journal is synced, and when a forwarded proposal may be
/// appended.
///
/// Every outgoing message requires a journal position, and is held until [Journal#synced()] reaches
/// it. The engine assumes that its writes are durable on return; these rules make that true for
/// every observer.
public class HoldRules {

    /// Rule 1: a request is held until everything that its group had written at its creation is
    /// synced. A FETCH request acknowledges the entries fetched before, a VOTE request implies our
    /// own vote, and BEGIN and END announce a term.
    public long requestSyncPosition(ApiKeys api, long groupEnd) {
        return groupEnd;
    }

    /// Rule 1 for responses, which may grant a vote or acknowledge a term.
    public long responseSyncPosition(ApiKeys api, long groupEnd) {
        return groupEnd;
    }

    /// Rule 2, the exception that lets followers write in parallel with the leader's sync. A fetch
    /// response may be sent once everything below its high watermark and the group's last election
    /// state are synced locally. Without the election state, this node could lead the same term
    /// again with a different log.
    ///
    /// @param committed the journal position after the last batch below the response's high
    ///     watermark
    /// @param election the journal position after the group's last election state
    public long fetchResponseSyncPosition(long committed, long election) {
        return Math.max(committed, election);
    }

    /// Rule 3: only locally synced entries are applied, published and acknowledged. This is needed
    /// because the leader counts its own unsynced log end toward the high watermark.
    public long visiblePosition(Journal journal) {
        return journal.synced();
    }

    /// The exception to rule 3: a sole voter applies memory-only entries before the sync, since no
    /// other replica has a log that could differ. A power failure loses only a suffix of the log,
    /// so no gap can occur.
    public boolean mayApplyUnsynced(int voters) {
        return voters == 1;
    }

    /// Rule 5: a snapshot becomes valid once its entries are synced. Otherwise a power failure
    /// could lose entries whose effects the snapshot contains.
    ///
    /// @param position the journal position after the snapshot's last entry
    public long snapshotSyncPosition(long position) {
        return position;
    }

    /// Rule 4: a read is served once this many voters, including the leader, have confirmed the
    /// leadership.
    public int requiredConfirmations(int voters) {
        return voters / 2 + 1;
    }

    /// Rule 6: a forwarded proposal is appended only in the term it was sent for, so that its
    /// sender can deduce from the log that it was not applied.
    ///
    /// @param leaderTerm the term that this replica leads, or -1
    public boolean acceptsTerm(int leaderTerm, int proposalTerm) {
        return leaderTerm == proposalTerm;
    }

    /// Rule 7: a forwarded proposal is appended at most once, however often it is sent.
    ///
    /// @param seenBefore whether it was already handled in this term
    public boolean isDuplicate(boolean seenBefore) {
        return seenBefore;
    }

    /// Rule 8: the sender resends a proposal for a new term only after it has applied the whole
    /// earlier term without finding it.
    ///
    /// @param publishedTerm the highest term with an applied entry
    public boolean isTermOver(int proposalTerm, int publishedTerm) {
        return proposalTerm < publishedTerm;
    }

    /// Rule 9: another replica's snapshot is installed only when all its payloads and files are
    /// synced locally. From then on this replica counts as having the snapshot's content.
    public boolean mayInstallSnapshot(boolean complete) {
        return complete;
    }
}
