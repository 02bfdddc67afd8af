package io.mainstay.transactions.command;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand.Abort;
import io.mainstay.transactions.command.GlobalTransactionCommand.AddBranch;
import io.mainstay.transactions.command.GlobalTransactionCommand.Finish;
import io.mainstay.transactions.command.GlobalTransactionCommand.FireTimers;
import io.mainstay.transactions.command.GlobalTransactionCommand.Operate;
import io.mainstay.transactions.command.GlobalTransactionCommand.Prepare;
import io.mainstay.transactions.command.GlobalTransactionCommand.Purge;
import io.mainstay.transactions.command.GlobalTransactionCommand.RecordResult;
import io.mainstay.transactions.command.GlobalTransactionCommand.Register;
import io.mainstay.transactions.command.GlobalTransactionCommand.ReportSaga;
import io.mainstay.transactions.command.GlobalTransactionCommand.Submit;
import io.mainstay.transactions.command.GlobalTransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.GlobalTransactionCommand.UpdateBranch;

import java.nio.ByteBuffer;

/// Encodes a command as a type number, followed by its fields in the order of the record.
public final class TransactionCommandCodec {

    /// The [FormatLevel] that introduced these commands.
    private static final int LEVEL = FormatLevel.CLUSTERS;

    /// The [FormatLevel] that introduced the workflow commands.
    private static final int WORKFLOW_LEVEL = FormatLevel.TOOLS;

    private static final int PREPARE = 1;
    private static final int SUBMIT = 2;
    private static final int ABORT = 3;
    private static final int REGISTER = 4;
    private static final int RECORD_RESULT = 5;
    private static final int FIRE_TIMERS = 6;
    private static final int OPERATE = 7;
    private static final int PURGE = 8;
    private static final int FINISH = 9;
    private static final int ADD_BRANCH = 10;
    private static final int UPDATE_BRANCH = 11;
    private static final int REPORT_SAGA = 12;
    private static final int SUBMIT_WITH_OPTIONS = 13;

    private TransactionCommandCodec() {}

    /// Returns the [FormatLevel] that a node must support to read the command.
    public static int level(GlobalTransactionCommand command) {
        return switch (command) {
            case AddBranch _, UpdateBranch _, ReportSaga _, SubmitWithOptions _ -> FormatLevel.V0_3;
            case Prepare(var draft) when draft.mode() == TransactionMode.STATE_MACHINE ->
                    FormatLevel.V0_3;
            case Submit(var draft) when draft.mode() == TransactionMode.STATE_MACHINE ->
                    FormatLevel.V0_3;
            case Finish _ -> WORKFLOW_LEVEL;
            case Prepare(var draft) when draft.mode() == TransactionMode.WORKFLOW -> WORKFLOW_LEVEL;
            case Submit(var draft) when draft.mode() == TransactionMode.WORKFLOW -> WORKFLOW_LEVEL;
            case Prepare _,
                    Submit _,
                    Abort _,
                    Register _,
                    RecordResult _,
                    FireTimers _,
                    Operate _,
                    Purge _ ->
                    LEVEL;
        };
    }

    public static ByteBuffer encode(GlobalTransactionCommand command) {
        TransactionWriter out = new TransactionWriter(256);
        switch (command) {
            case Prepare(var draft) -> {
                out.number(PREPARE);
                out.draft(draft);
            }
            case Submit(var draft) -> {
                out.number(SUBMIT);
                out.draft(draft);
            }
            case Abort(String gid, String reason) -> out.number(ABORT).text(gid).text(reason);
            case Register(String gid, var branch) -> {
                out.number(REGISTER).text(gid);
                out.branch(branch);
            }
            case SubmitWithOptions(var draft, var options) -> {
                out.number(SUBMIT_WITH_OPTIONS);
                out.draft(draft);
                out.number(options.hasRequestTimeout() ? 1 : 0)
                        .number(options.hasRetryInterval() ? 1 : 0);
            }
            case AddBranch(String gid, var branch) -> {
                out.number(ADD_BRANCH).text(gid);
                out.branch(branch);
            }
            case UpdateBranch(String gid, String id, String payload) ->
                    out.number(UPDATE_BRANCH).text(gid).text(id).text(payload);
            case ReportSaga(String gid, TransactionStatus status, String reason) ->
                    out.number(REPORT_SAGA).text(gid).number(status.number()).text(reason);
            case RecordResult(long number, int leg, int attempt, CallResult result) ->
                    out.number(RECORD_RESULT)
                            .number(number)
                            .number(leg)
                            .number(attempt)
                            .number(result.kind().number())
                            .text(result.problem());
            case Finish(String gid, boolean succeeded, String result) ->
                    out.number(FINISH).text(gid).number(succeeded ? 1 : 0).text(result);
            case FireTimers() -> out.number(FIRE_TIMERS);
            case Operate(String gid, OperatorRequest request) ->
                    out.number(OPERATE)
                            .text(gid)
                            .number(request.action().number())
                            .text(request.branch())
                            .text(request.user())
                            .text(request.reason());
            case Purge(int maxRetained, long beforeMs) ->
                    out.number(PURGE).number(maxRetained).number(beforeMs);
        }
        return out.finish();
    }

    /// @throws io.mainstay.kernel.group.NewerFormatException if a later release wrote it
    public static GlobalTransactionCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        TransactionReader in = new TransactionReader(bytes);
        int kind = (int) in.number();
        return switch (kind) {
            case PREPARE -> new Prepare(in.draft());
            case SUBMIT -> new Submit(in.draft());
            case SUBMIT_WITH_OPTIONS ->
                    new SubmitWithOptions(
                            in.draft(), new SubmitOptions(in.number() != 0, in.number() != 0));
            case ABORT -> new Abort(in.text(), in.text());
            case REGISTER -> new Register(in.text(), in.branch());
            case ADD_BRANCH -> new AddBranch(in.text(), in.branch());
            case UPDATE_BRANCH -> new UpdateBranch(in.text(), in.text(), in.text());
            case REPORT_SAGA ->
                    new ReportSaga(
                            in.text(),
                            in.enumValue(TransactionStatus.class, TransactionStatus::number),
                            in.text());
            case RECORD_RESULT ->
                    new RecordResult(
                            in.number(),
                            (int) in.number(),
                            (int) in.number(),
                            new CallResult(in.enumValue(Kind.class, Kind::number), in.text()));
            case FINISH -> new Finish(in.text(), in.number() == 1, in.text());
            case FIRE_TIMERS -> new FireTimers();
            case OPERATE ->
                    new Operate(
                            in.text(),
                            new OperatorRequest(
                                    in.enumValue(OperatorAction.class, OperatorAction::number),
                                    in.text(),
                                    in.text(),
                                    in.text()));
            case PURGE -> new Purge((int) in.number(), in.number());
            default ->
                    throw new Check.InvariantViolation("Unknown transaction command type " + kind);
        };
    }
}
