package io.mainstay.transactions.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionStatus;

/// A change to the global transactions of one raft group.
@Encoded
@Since(FormatLevel.CLUSTERS)
public sealed interface GlobalTransactionCommand {

    FieldCodec<GlobalTransactionCommand> CODEC = FieldCodec.of(GlobalTransactionCommand.class);

    /// Creates a transaction that its owner will submit or abort later.
    @Tag(1)
    record Prepare(TransactionDraft draft) implements GlobalTransactionCommand {}

    /// Decides to commit. Creates the transaction if it does not exist and its mode needs no
    /// prepare.
    @Tag(2)
    record Submit(TransactionDraft draft) implements GlobalTransactionCommand {}

    /// Like [Submit], and applies the options that the draft sets to a prepared transaction.
    @Tag(13)
    @Since(FormatLevel.V0_3)
    record SubmitWithOptions(TransactionDraft draft, SubmitOptions options)
            implements GlobalTransactionCommand {}

    @Tag(3)
    record Abort(String gid, String reason) implements GlobalTransactionCommand {}

    /// Ends a workflow with the result that its application reports.
    @Tag(9)
    @Since(FormatLevel.TOOLS)
    record Finish(String gid, boolean succeeded, String result)
            implements GlobalTransactionCommand {}

    @Tag(4)
    record Register(String gid, TransactionBranch branch) implements GlobalTransactionCommand {}

    /// Adds a branch. An id that exists is a conflict, and not a retry as in [Register].
    @Tag(10)
    @Since(FormatLevel.V0_3)
    record AddBranch(String gid, TransactionBranch branch) implements GlobalTransactionCommand {}

    /// Replaces the payload of a branch.
    @Tag(11)
    @Since(FormatLevel.V0_3)
    record UpdateBranch(String gid, String id, String payload)
            implements GlobalTransactionCommand {}

    /// Sets the direction or the result of a saga that has an engine.
    @Tag(12)
    @Since(FormatLevel.V0_3)
    record ReportSaga(String gid, TransactionStatus status, String reason)
            implements GlobalTransactionCommand {}

    /// Records the result of a branch call that the state machine requested.
    ///
    /// @param number the transaction's number
    /// @param leg copied from the [io.mainstay.transactions.api.BranchCall]
    @Tag(5)
    record RecordResult(long number, int leg, int attempt, CallResult result)
            implements GlobalTransactionCommand {}

    /// Executes the timeouts, retries and delayed calls that are due.
    @Tag(6)
    record FireTimers() implements GlobalTransactionCommand {}

    @Tag(7)
    record Operate(String gid, OperatorRequest request) implements GlobalTransactionCommand {}

    /// Purges transactions that have ended, oldest first.
    ///
    /// @param maxRetained the maximum number to retain
    /// @param beforeMs all transactions that ended before this time are purged
    @Tag(8)
    record Purge(int maxRetained, long beforeMs) implements GlobalTransactionCommand {}

    /// Like [Purge], but keeps the outcomes of the transactions beyond `maxRetained` on disk.
    ///
    /// @param beforeMs also expires the outcomes of transactions that ended before this time
    @Tag(14)
    @Since(FormatLevel.V0_4)
    record Archive(int maxRetained, long beforeMs) implements GlobalTransactionCommand {}

    /// Records the [io.mainstay.messaging.message.HandoffId] of a pending call that publishes a
    /// message, and requests the call with it. Has no effect if the leg has an id already.
    @Tag(15)
    @Since(FormatLevel.V0_4)
    record BeginHandoff(long number, int leg, long publisher, long sequence)
            implements GlobalTransactionCommand {}

    /// Parks every transaction whose outcome is still open, after a restore.
    @Tag(16)
    @Since(FormatLevel.V0_5)
    record ParkUndecided() implements GlobalTransactionCommand {}
}
