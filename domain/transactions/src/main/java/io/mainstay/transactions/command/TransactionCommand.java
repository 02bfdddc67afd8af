package io.mainstay.transactions.command;

import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.Transactions.Operation;

/// One change of the transactions of a raft group.
public sealed interface TransactionCommand {

    /// Makes a transaction whose owner decides later.
    record Prepare(Draft draft) implements TransactionCommand {}

    /// Decides that it happens, and makes it if it is not there and needs no preparation.
    record Submit(Draft draft) implements TransactionCommand {}

    /// Like [Submit], and a prepared transaction takes the options that the draft sets.
    record SubmitWithOptions(Draft draft, SubmitOptions options) implements TransactionCommand {}

    record Abort(String gid, String reason) implements TransactionCommand {}

    /// What the program of a workflow says of its end.
    record Finish(String gid, boolean succeeded, String result) implements TransactionCommand {}

    record Register(String gid, Branch branch) implements TransactionCommand {}

    /// Adds a branch. An id that exists is a conflict, and not a retry as in [Register].
    record AddBranch(String gid, Branch branch) implements TransactionCommand {}

    /// Replaces the payload of a branch.
    record UpdateBranch(String gid, String id, String payload) implements TransactionCommand {}

    /// Sets the direction or the result of a saga that has an engine.
    record ReportSaga(String gid, Status status, String reason) implements TransactionCommand {}

    /// What a branch answered to a call that the log had asked for.
    ///
    /// @param number the transaction's
    /// @param leg of [io.mainstay.transactions.api.BranchCall]
    record Answered(long number, int leg, int attempt, CallResult result)
            implements TransactionCommand {}

    /// Time has passed: what is due happens.
    record Fire() implements TransactionCommand {}

    record Operate(String gid, Operation operation) implements TransactionCommand {}

    /// Forgets transactions that have ended, the first ones first.
    ///
    /// @param keep so many are kept at most
    /// @param beforeMs what ended before is not kept at all
    record Forget(int keep, long beforeMs) implements TransactionCommand {}
}
