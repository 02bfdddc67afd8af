package io.mainstay.transactions.command;

import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;

/// One change of the transactions of a raft group.
public sealed interface GlobalTransactionCommand {

    /// Makes a transaction whose owner decides later.
    record Prepare(TransactionDraft draft) implements GlobalTransactionCommand {}

    /// Decides that it happens, and makes it if it is not there and needs no preparation.
    record Submit(TransactionDraft draft) implements GlobalTransactionCommand {}

    /// Like [Submit], and a prepared transaction takes the options that the draft sets.
    record SubmitWithOptions(TransactionDraft draft, SubmitOptions options) implements GlobalTransactionCommand {}

    record Abort(String gid, String reason) implements GlobalTransactionCommand {}

    /// What the program of a workflow says of its end.
    record Finish(String gid, boolean succeeded, String result) implements GlobalTransactionCommand {}

    record Register(String gid, TransactionBranch branch) implements GlobalTransactionCommand {}

    /// Adds a branch. An id that exists is a conflict, and not a retry as in [Register].
    record AddBranch(String gid, TransactionBranch branch) implements GlobalTransactionCommand {}

    /// Replaces the payload of a branch.
    record UpdateBranch(String gid, String id, String payload) implements GlobalTransactionCommand {}

    /// Sets the direction or the result of a saga that has an engine.
    record ReportSaga(String gid, TransactionStatus status, String reason) implements GlobalTransactionCommand {}

    /// What a branch answered to a call that the log had asked for.
    ///
    /// @param number the transaction's
    /// @param leg of [io.mainstay.transactions.api.BranchCall]
    record RecordResult(long number, int leg, int attempt, CallResult result)
            implements GlobalTransactionCommand {}

    /// Time has passed: what is due happens.
    record FireTimers() implements GlobalTransactionCommand {}

    record Operate(String gid, OperatorRequest request) implements GlobalTransactionCommand {}

    /// Forgets transactions that have ended, the first ones first.
    ///
    /// @param maxRetained so many are kept at most
    /// @param beforeMs what ended before is not kept at all
    record Purge(int maxRetained, long beforeMs) implements GlobalTransactionCommand {}
}
