package io.mainstay.transactions.api;

import java.util.List;

/// What is asked for: a global transaction that may or may not be there already.
///
/// @param gid names it; whoever sends it again means the same transaction
/// @param checkTarget of a message: where its sender is asked whether it is to be sent; empty:
///     nowhere. Of a workflow: where its program is asked to go on
/// @param note the client's own data about it
/// @param user who asks, empty: somebody who need not say it
/// @param branches all of them, or none if they are registered one by one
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
}
