package io.mainstay.transactions.api;

import io.mainstay.common.memory.HeapSize;

import java.util.List;

/// A global transaction as a client requests it. The transaction may exist already.
///
/// @param gid the global transaction id; a repeated request with the same gid refers to the same
///     transaction
/// @param checkTarget for a message, the address at which the sender confirms that it should be
///     sent, or empty; for a workflow, the address that resumes it
/// @param note the client's custom data
/// @param user the requesting user; empty if anonymous
/// @param branches all branches, or none if they are registered one by one
public record TransactionDraft(
        String gid,
        TransactionMode mode,
        TransactionPolicy policy,
        String checkTarget,
        String note,
        String user,
        List<TransactionBranch> branches) {

    public TransactionDraft {
        branches = List.copyOf(branches);
    }

    public TransactionDraft withBranches(List<TransactionBranch> newBranches) {
        return new TransactionDraft(gid, mode, policy, checkTarget, note, user, newBranches);
    }

    public TransactionDraft withGid(String newGid) {
        return new TransactionDraft(newGid, mode, policy, checkTarget, note, user, branches);
    }

    /// Estimates the heap of the note and the branches once the transaction has ended.
    public long retainedBytes() {
        return HeapSize.of(note)
                + branches.stream().mapToLong(branch -> branch.withoutPayload().heapBytes()).sum();
    }
}
