package io.mainstay.transactions.command;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Answer;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.Transactions.Operation;
import io.mainstay.transactions.api.Transactions.What;
import io.mainstay.transactions.command.TransactionCommand.Abort;
import io.mainstay.transactions.command.TransactionCommand.AddBranch;
import io.mainstay.transactions.command.TransactionCommand.Answered;
import io.mainstay.transactions.command.TransactionCommand.Finish;
import io.mainstay.transactions.command.TransactionCommand.Fire;
import io.mainstay.transactions.command.TransactionCommand.Forget;
import io.mainstay.transactions.command.TransactionCommand.Operate;
import io.mainstay.transactions.command.TransactionCommand.Prepare;
import io.mainstay.transactions.command.TransactionCommand.Register;
import io.mainstay.transactions.command.TransactionCommand.ReportSaga;
import io.mainstay.transactions.command.TransactionCommand.Submit;
import io.mainstay.transactions.command.TransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.TransactionCommand.UpdateBranch;

import java.nio.ByteBuffer;

/// The bytes of commands: a number for the kind, then its fields in the order of the record.
public final class TransactionCommandCodec {

    /// The [FormatLevel] at which these forms appeared.
    private static final int LEVEL = FormatLevel.CLUSTERS;

    /// The same of those about workflows.
    private static final int WORKFLOW_LEVEL = FormatLevel.TOOLS;

    private static final int PREPARE = 1;
    private static final int SUBMIT = 2;
    private static final int ABORT = 3;
    private static final int REGISTER = 4;
    private static final int ANSWERED = 5;
    private static final int FIRE = 6;
    private static final int OPERATE = 7;
    private static final int FORGET = 8;
    private static final int FINISH = 9;
    private static final int ADD_BRANCH = 10;
    private static final int UPDATE_BRANCH = 11;
    private static final int REPORT_SAGA = 12;
    private static final int SUBMIT_WITH_OPTIONS = 13;

    private TransactionCommandCodec() {}

    /// The [FormatLevel] that a member must know to read the command.
    public static int level(TransactionCommand command) {
        return switch (command) {
            case AddBranch _, UpdateBranch _, ReportSaga _, SubmitWithOptions _ -> FormatLevel.V0_3;
            case Prepare(var draft) when draft.mode() == Mode.STATE_MACHINE -> FormatLevel.V0_3;
            case Submit(var draft) when draft.mode() == Mode.STATE_MACHINE -> FormatLevel.V0_3;
            case Finish _ -> WORKFLOW_LEVEL;
            case Prepare(var draft) when draft.mode() == Mode.WORKFLOW -> WORKFLOW_LEVEL;
            case Submit(var draft) when draft.mode() == Mode.WORKFLOW -> WORKFLOW_LEVEL;
            case Prepare _,
                    Submit _,
                    Abort _,
                    Register _,
                    Answered _,
                    Fire _,
                    Operate _,
                    Forget _ ->
                    LEVEL;
        };
    }

    public static ByteBuffer encode(TransactionCommand command) {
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
            case ReportSaga(String gid, Status status, String reason) ->
                    out.number(REPORT_SAGA).text(gid).number(status.number()).text(reason);
            case Answered(long number, int leg, int attempt, CallResult result) ->
                    out.number(ANSWERED)
                            .number(number)
                            .number(leg)
                            .number(attempt)
                            .number(result.answer().number())
                            .text(result.problem());
            case Finish(String gid, boolean succeeded, String result) ->
                    out.number(FINISH).text(gid).number(succeeded ? 1 : 0).text(result);
            case Fire() -> out.number(FIRE);
            case Operate(String gid, Operation operation) ->
                    out.number(OPERATE)
                            .text(gid)
                            .number(operation.what().number())
                            .text(operation.branch())
                            .text(operation.user())
                            .text(operation.reason());
            case Forget(int keep, long beforeMs) ->
                    out.number(FORGET).number(keep).number(beforeMs);
        }
        return out.finish();
    }

    /// @throws io.mainstay.kernel.group.NewerFormatException if a later release wrote it
    public static TransactionCommand decode(int level, ByteBuffer bytes) {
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
                    new ReportSaga(in.text(), in.one(Status.class, Status::number), in.text());
            case ANSWERED ->
                    new Answered(
                            in.number(),
                            (int) in.number(),
                            (int) in.number(),
                            new CallResult(in.one(Answer.class, Answer::number), in.text()));
            case FINISH -> new Finish(in.text(), in.number() == 1, in.text());
            case FIRE -> new Fire();
            case OPERATE ->
                    new Operate(
                            in.text(),
                            new Operation(
                                    in.one(What.class, What::number),
                                    in.text(),
                                    in.text(),
                                    in.text()));
            case FORGET -> new Forget((int) in.number(), in.number());
            default -> throw new Check.InvariantViolation("no transaction command is a " + kind);
        };
    }
}
