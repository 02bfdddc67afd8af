package io.mainstay.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.StateMachine.Applied;
import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Answer;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Leg;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Op;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.Terms;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.api.TransactionOutcome.Conflict;
import io.mainstay.transactions.api.TransactionOutcome.Done;
import io.mainstay.transactions.api.TransactionOutcome.NotFound;
import io.mainstay.transactions.api.Transactions.Operation;
import io.mainstay.transactions.api.Transactions.What;
import io.mainstay.transactions.command.TransactionCommand;
import io.mainstay.transactions.command.TransactionCommand.Abort;
import io.mainstay.transactions.command.TransactionCommand.Answered;
import io.mainstay.transactions.command.TransactionCommand.Finish;
import io.mainstay.transactions.command.TransactionCommand.Fire;
import io.mainstay.transactions.command.TransactionCommand.Forget;
import io.mainstay.transactions.command.TransactionCommand.Operate;
import io.mainstay.transactions.command.TransactionCommand.Prepare;
import io.mainstay.transactions.command.TransactionCommand.Register;
import io.mainstay.transactions.command.TransactionCommand.Submit;
import io.mainstay.transactions.command.TransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.TransactionCommandCodec;
import io.mainstay.transactions.view.TransactionView;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// The rules of each mode, as conversations: what is asked for, what branches answer, what is asked for then.
class TransactionMachineTest {

    private static final Terms TERMS =
            new Terms(10_000, 1_000, 1_000, 8_000, 60_000, 0, 0, new TreeMap<>());
    private static final CallResult FAILURE = new CallResult(Answer.FAILURE, "sold out");
    private static final CallResult SILENCE = CallResult.unknown("nobody there");

    private final ArrayDeque<BranchCall> calls = new ArrayDeque<>();
    private final TransactionView view = new TransactionView();
    private final TransactionMachine machine = new TransactionMachine(view, calls::add);
    private long nowMs = 1_000_000;
    private long offset;

    private TransactionOutcome apply(TransactionCommand command) {
        ByteBuffer bytes = TransactionCommandCodec.encode(command);
        Applied<TransactionOutcome> applied =
                machine.apply(
                        ++offset,
                        nowMs,
                        machine.decode(TransactionCommandCodec.level(command), bytes));
        machine.publish(offset);
        applied.effects().forEach(Runnable::run);
        return applied.reply();
    }

    /// Takes the next call, which must be this one, and answers it.
    private void answer(String branch, Op op, CallResult result) {
        BranchCall call = Objects.requireNonNull(calls.poll(), "no call was asked for");
        assertThat(call.branch() + " " + call.op()).isEqualTo(branch + " " + op);
        apply(new Answered(call.number(), call.leg(), call.attempt(), result));
    }

    private void pass(long ms) {
        nowMs += ms;
        while (machine.nextDueMs() <= nowMs) {
            apply(new Fire());
        }
    }

    private GlobalTransaction now() {
        return Objects.requireNonNull(view.find("g"));
    }

    private static Branch branch(String id, Integer... after) {
        return new Branch(id, "{}", List.of(after), Leg.to("http://do"), Leg.to("http://undo"));
    }

    private static Draft draft(Mode mode, Terms terms, Branch... branches) {
        String check = mode == Mode.MESSAGE || mode == Mode.WORKFLOW ? "http://ask" : "";
        return new Draft("g", mode, terms, check, "", "", List.of(branches));
    }

    private static Draft saga(Branch... branches) {
        return draft(Mode.SAGA, TERMS.withoutTimeout(), branches);
    }

    @Test
    void aPreparedMessageGetsTheDelayOfItsSubmit() {
        apply(new Prepare(draft(Mode.MESSAGE, TERMS, branch("01"))));
        pass(4_000);
        Terms withDelay = new Terms(1, 1, 1, 1, 1, 0, 30_000, TERMS.headers());
        Draft delayed = draft(Mode.MESSAGE, withDelay, branch("01"));
        apply(new SubmitWithOptions(delayed, SubmitOptions.NONE));
        pass(29_999);
        // A retry does not extend the delay.
        apply(new SubmitWithOptions(delayed, SubmitOptions.NONE));
        assertThat(calls).isEmpty();
        assertThat(now().terms().requestMs()).isEqualTo(TERMS.requestMs());

        pass(1);
        answer("01", Op.ACTION, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.SUCCEEDED);
    }

    @Test
    void preparedTransactionTakesTheOptionsThatItsSubmitSets() {
        apply(new Prepare(draft(Mode.MESSAGE, TERMS, branch("01"))));
        Terms changed = new Terms(1, 77, 88, 99, 1, 0, 0, TERMS.headers());
        apply(
                new SubmitWithOptions(
                        draft(Mode.MESSAGE, changed, branch("01")), new SubmitOptions(true, true)));
        assertThat(now().terms())
                .extracting(
                        Terms::timeoutMs, Terms::requestMs, Terms::retryMs, Terms::longestRetryMs)
                .containsExactly(TERMS.timeoutMs(), 77L, 88L, 99L);
    }

    @Test
    void aSagaGoesStepByStep() {
        apply(new Submit(saga(branch("01"), branch("02", 0))));
        assertThat(calls).hasSize(1);
        answer("01", Op.ACTION, CallResult.SUCCESS);
        answer("02", Op.ACTION, CallResult.SUCCESS);

        assertThat(now().status()).isEqualTo(Status.SUCCEEDED);
        assertThat(calls).isEmpty();
        assertThat(now().branches()).allMatch(branch -> branch.payload().isEmpty());
    }

    @Test
    void aFailedActionUndoesWhatWasCalledInReverse() {
        apply(new Submit(saga(branch("01"), branch("02", 0), branch("03", 1))));
        answer("01", Op.ACTION, CallResult.SUCCESS);
        answer("02", Op.ACTION, FAILURE);
        answer("02", Op.COMPENSATE, CallResult.SUCCESS);
        answer("01", Op.COMPENSATE, CallResult.SUCCESS);

        assertThat(now().status()).isEqualTo(Status.FAILED);
        assertThat(now().reason()).isEqualTo("branch 02 failed: sold out");
        assertThat(calls).isEmpty();
    }

    @Test
    void aCompensationWaitsForTheActionThatIsUnderWay() {
        apply(new Submit(saga(branch("01"), branch("02"))));
        BranchCall first = Objects.requireNonNull(calls.poll());
        answer("02", Op.ACTION, FAILURE);
        answer("02", Op.COMPENSATE, CallResult.SUCCESS);
        assertThat(calls).isEmpty();

        apply(new Answered(first.number(), first.leg(), first.attempt(), SILENCE));
        answer("01", Op.COMPENSATE, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.FAILED);
    }

    @Test
    void branchesKeepTheOrderThatIsGiven() {
        apply(new Submit(saga(branch("01"), branch("02"), branch("03", 0, 1))));
        answer("01", Op.ACTION, CallResult.SUCCESS);
        assertThat(calls).hasSize(1);
        answer("02", Op.ACTION, CallResult.SUCCESS);
        answer("03", Op.ACTION, FAILURE);
        answer("03", Op.COMPENSATE, CallResult.SUCCESS);
        assertThat(calls).hasSize(2);
    }

    @Test
    void pausesDoubleAndTriesEndAtTheOperator() {
        apply(new Submit(saga(branch("01"))));
        int tries = 0;
        while (!now().isParked()) {
            answer("01", Op.ACTION, SILENCE);
            tries++;
            pass(Math.max(0, Math.min(now().dueMs() - nowMs, 100_000)));
            // Also while the next try is under way.
            assertThat(now().isHeldUp()).isTrue();
        }
        // 1, 2, 4, 8, 8 … seconds, for a minute.
        assertThat(tries).isBetween(9, 12);
        assertThat(machine.nextDueMs()).isEqualTo(Long.MAX_VALUE);
        assertThat(now().problem()).isEqualTo("nobody there");

        apply(new Operate("g", new Operation(What.RETRY, "", "ann", "is back")));
        answer("01", Op.ACTION, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.SUCCEEDED);
        assertThat(now().acts()).extracting("what").containsExactly("retry");
    }

    @Test
    void tooManyTriesUndoASagaThatSaysSo() {
        Terms limited = new Terms(0, 1_000, 1_000, 8_000, 60_000, 1, 0, new TreeMap<>());
        apply(new Submit(draft(Mode.SAGA, limited, branch("01"))));
        answer("01", Op.ACTION, SILENCE);
        pass(2_000);
        answer("01", Op.ACTION, SILENCE);
        answer("01", Op.COMPENSATE, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.FAILED);
    }

    @Test
    void aLateAnswerMeansNothing() {
        apply(new Submit(saga(branch("01"))));
        BranchCall first = Objects.requireNonNull(calls.peek());
        answer("01", Op.ACTION, SILENCE);
        apply(new Answered(first.number(), first.leg(), first.attempt(), CallResult.SUCCESS));
        assertThat(now().status()).isEqualTo(Status.SUBMITTED);
    }

    @Test
    void whatWasReservedIsConfirmed() {
        apply(new Prepare(draft(Mode.TCC, TERMS)));
        apply(new Register("g", branch("01")));
        apply(new Register("g", branch("02")));
        apply(new Register("g", branch("02")));
        apply(new Submit(draft(Mode.TCC, TERMS)));
        answer("01", Op.CONFIRM, FAILURE);
        answer("02", Op.CONFIRM, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.SUBMITTED);
        pass(2_000);
        answer("01", Op.CONFIRM, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.SUCCEEDED);
    }

    @Test
    void whatNobodyDecidesIsCancelled() {
        apply(new Prepare(draft(Mode.XA, TERMS)));
        apply(new Register("g", branch("01")));
        apply(new Register("g", branch("02")));
        pass(10_000);
        answer("02", Op.ROLLBACK, CallResult.SUCCESS);
        answer("01", Op.ROLLBACK, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.FAILED);
        assertThat(apply(new Submit(draft(Mode.XA, TERMS)))).isInstanceOf(Conflict.class);
        assertThat(apply(new Register("g", branch("03")))).isInstanceOf(Conflict.class);
    }

    @Test
    void aDecisionIsMadeOnce() {
        apply(new Prepare(draft(Mode.TCC, TERMS)));
        apply(new Register("g", branch("01")));
        assertThat(apply(new Submit(draft(Mode.TCC, TERMS)))).isInstanceOf(Done.class);
        assertThat(apply(new Abort("g", ""))).isInstanceOf(Conflict.class);
        assertThat(apply(new Submit(draft(Mode.TCC, TERMS)))).isInstanceOf(Done.class);
        assertThat(calls).hasSize(1);
    }

    @Test
    void theSenderOfAMessageIsAskedWhenItSaysNothing() {
        apply(new Prepare(draft(Mode.MESSAGE, TERMS, branch("01"))));
        pass(10_000);
        answer("00", Op.CHECK, SILENCE);
        pass(1_100);
        answer("00", Op.CHECK, CallResult.SUCCESS);
        answer("01", Op.ACTION, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.SUCCEEDED);
    }

    @Test
    void aMessageWhoseTransactionWasRolledBackIsNotSent() {
        apply(new Prepare(draft(Mode.MESSAGE, TERMS, branch("01"))));
        pass(10_000);
        answer("00", Op.CHECK, FAILURE);
        assertThat(now().status()).isEqualTo(Status.FAILED);
        assertThat(calls).isEmpty();
    }

    @Test
    void aMessageMayBeSentLater() {
        Terms later = new Terms(10_000, 1_000, 1_000, 8_000, 60_000, 0, 5_000, new TreeMap<>());
        apply(new Submit(draft(Mode.MESSAGE, later, branch("01"))));
        assertThat(calls).isEmpty();
        pass(5_000);
        answer("01", Op.ACTION, CallResult.SUCCESS);
    }

    private static Branch step(String id, Leg.State state) {
        return new Branch(id, "7 left", List.of(), Leg.to("").ended(state, 0, ""), Leg.to(""));
    }

    @Test
    void aWorkflowEndsAsItsProgramSays() {
        apply(new Prepare(draft(Mode.WORKFLOW, TERMS)));
        apply(new Register("g", step("01-action", Leg.State.SUCCEEDED)));
        apply(new Register("g", step("01-action", Leg.State.FAILED)));
        assertThat(now().branches()).hasSize(1);
        assertThat(now().branches().getFirst().payload()).isEqualTo("7 left");

        assertThat(apply(new Submit(draft(Mode.WORKFLOW, TERMS)))).isInstanceOf(Conflict.class);
        assertThat(apply(new Abort("g", ""))).isInstanceOf(Conflict.class);
        assertThat(apply(new Finish("g", true, "paid"))).isInstanceOf(Done.class);
        assertThat(now().status()).isEqualTo(Status.SUCCEEDED);
        assertThat(apply(new Finish("g", true, "paid"))).isInstanceOf(Done.class);
        assertThat(apply(new Finish("g", false, ""))).isInstanceOf(Conflict.class);
        // Whoever asks again hears its result.
        assertThat(apply(new Prepare(draft(Mode.WORKFLOW, TERMS)))).isEqualTo(new Done(now()));
        assertThat(now().reason()).isEqualTo("paid");
        assertThat(machine.nextDueMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theProgramOfAWorkflowIsAskedToGoOnWhenItFallsSilent() {
        apply(new Prepare(draft(Mode.WORKFLOW, TERMS)));
        pass(9_000);
        apply(new Register("g", step("01-action", Leg.State.SUCCEEDED)));
        pass(9_000);
        assertThat(calls).isEmpty();
        pass(1_000);
        answer("00", Op.CHECK, SILENCE);
        pass(1_100);
        // It answers when it has said what came of it; if it has not, it is asked again.
        answer("00", Op.CHECK, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.PREPARED);
        pass(1_100);
        apply(new Finish("g", false, "sold out"));
        answer("00", Op.CHECK, FAILURE);
        assertThat(now().status()).isEqualTo(Status.FAILED);
        assertThat(now().reason()).isEqualTo("sold out");
        assertThat(calls).isEmpty();
    }

    @Test
    void anOperatorSkipsWhatIsDoneByHand() {
        apply(new Submit(saga(branch("01"), branch("02", 0))));
        Operation skip = new Operation(What.SKIP, "01", "ann", "paid in cash");
        assertThat(apply(new Operate("g", skip))).isInstanceOf(Conflict.class);
        answer("01", Op.ACTION, SILENCE);
        assertThat(apply(new Operate("g", skip))).isInstanceOf(Done.class);
        answer("02", Op.ACTION, CallResult.SUCCESS);
        assertThat(now().status()).isEqualTo(Status.SUCCEEDED);
        assertThat(now().acts().getFirst().reason()).isEqualTo("paid in cash");
    }

    @Test
    void anOperatorUndoesASagaThatIsUnderWay() {
        apply(new Submit(saga(branch("01"), branch("02", 0))));
        answer("01", Op.ACTION, CallResult.SUCCESS);
        answer("02", Op.ACTION, SILENCE);
        apply(new Operate("g", new Operation(What.COMPENSATE, "", "ann", "fraud")));
        answer("02", Op.COMPENSATE, CallResult.SUCCESS);
        answer("01", Op.COMPENSATE, CallResult.SUCCESS);
        assertThat(now().reason()).isEqualTo("fraud");
    }

    @Test
    void theNextLeaderFindsWhatIsOpen() {
        apply(new Submit(saga(branch("01"), branch("02"))));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.snapshot(
                part -> {
                    byte[] bytes = new byte[part.remaining()];
                    part.get(bytes);
                    snapshot.writeBytes(bytes);
                });
        TransactionMachine next = new TransactionMachine(new TransactionView(), calls::add);
        next.restore(next.snapshotVersion(), ByteBuffer.wrap(snapshot.toByteArray()));
        assertThat(next.digest()).isEqualTo(machine.digest());

        ArrayDeque<BranchCall> open = new ArrayDeque<>();
        next.open(
                (call, wanted) -> {
                    assertThat(wanted).isTrue();
                    open.add(call);
                });
        assertThat(open).containsExactlyElementsOf(calls);
    }

    @Test
    void whatEndedLongAgoIsForgotten() {
        apply(new Submit(saga(branch("01"))));
        answer("01", Op.ACTION, CallResult.SUCCESS);
        apply(new Forget(10, nowMs));
        assertThat(now().status()).isEqualTo(Status.SUCCEEDED);
        apply(new Forget(0, nowMs));
        assertThat(view.find("g")).isNull();
        assertThat(apply(new Abort("g", ""))).isInstanceOf(NotFound.class);
    }
}
