package io.mainstay.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.StateMachine.Applied;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallHistory;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionKind;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Abort;
import io.mainstay.transactions.command.GlobalTransactionCommand.Finish;
import io.mainstay.transactions.command.GlobalTransactionCommand.FireTimers;
import io.mainstay.transactions.command.GlobalTransactionCommand.Operate;
import io.mainstay.transactions.command.GlobalTransactionCommand.Prepare;
import io.mainstay.transactions.command.GlobalTransactionCommand.Purge;
import io.mainstay.transactions.command.GlobalTransactionCommand.RecordResult;
import io.mainstay.transactions.command.GlobalTransactionCommand.Register;
import io.mainstay.transactions.command.GlobalTransactionCommand.Submit;
import io.mainstay.transactions.command.GlobalTransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.command.TransactionReply.Conflict;
import io.mainstay.transactions.command.TransactionReply.Done;
import io.mainstay.transactions.command.TransactionReply.NotFound;
import io.mainstay.transactions.view.GlobalTransactionView;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Tests the rules of each mode as a sequence of commands, requested calls and branch responses.
class TransactionMachineTest {

    private static final TransactionPolicy POLICY =
            new TransactionPolicy(10_000, 1_000, 1_000, 8_000, 60_000, 0, 0, new TreeMap<>());
    private static final CallResult FAILURE = new CallResult(Kind.FAILURE, "sold out");
    private static final CallResult NO_RESPONSE = CallResult.unknown("nobody there");

    private final ArrayDeque<BranchCall> calls = new ArrayDeque<>();
    private final GlobalTransactionView view = new GlobalTransactionView();
    private final TransactionMachine machine = new TransactionMachine(view, calls::add);
    private long nowMs = 1_000_000;
    private long offset;

    private TransactionReply apply(GlobalTransactionCommand command) {
        ByteBuffer bytes = GlobalTransactionCommand.CODEC.encode(command);
        Applied<TransactionReply> applied =
                machine.apply(
                        ++offset,
                        nowMs,
                        machine.decode(GlobalTransactionCommand.CODEC.levelOf(command), bytes));
        machine.publish(offset);
        applied.effects().forEach(Runnable::run);
        return applied.reply();
    }

    /// Checks that the next requested call matches, and responds to it.
    private void respond(String branch, BranchOperation op, CallResult result) {
        BranchCall call = Objects.requireNonNull(calls.poll(), "no call was asked for");
        assertThat(call.branch() + " " + call.op()).isEqualTo(branch + " " + op);
        apply(new RecordResult(call.number(), call.leg(), call.attempt(), result));
    }

    private void advanceTime(long ms) {
        nowMs += ms;
        while (machine.nextDueMs() <= nowMs) {
            apply(new FireTimers());
        }
    }

    private GlobalTransaction transaction() {
        return Objects.requireNonNull(view.find("g"));
    }

    private static TransactionBranch branch(String id, Integer... predecessors) {
        return new TransactionBranch(
                id,
                "{}",
                List.of(predecessors),
                BranchLeg.to("http://do"),
                BranchLeg.to("http://undo"));
    }

    private static TransactionDraft draft(
            TransactionMode mode, TransactionPolicy policy, TransactionBranch... branches) {
        String check =
                mode == TransactionMode.MESSAGE || mode == TransactionMode.WORKFLOW
                        ? "http://ask"
                        : "";
        return new TransactionDraft("g", mode, policy, check, "", "", List.of(branches));
    }

    private static TransactionDraft saga(TransactionBranch... branches) {
        return draft(TransactionMode.SAGA, POLICY.withoutTimeout(), branches);
    }

    @Test
    void aPreparedMessageGetsTheDelayOfItsSubmit() {
        apply(new Prepare(draft(TransactionMode.MESSAGE, POLICY, branch("01"))));
        advanceTime(4_000);
        TransactionPolicy withDelay =
                new TransactionPolicy(1, 1, 1, 1, 1, 0, 30_000, POLICY.headers());
        TransactionDraft delayed = draft(TransactionMode.MESSAGE, withDelay, branch("01"));
        apply(new SubmitWithOptions(delayed, SubmitOptions.NONE));
        advanceTime(29_999);
        // A retry does not extend the delay.
        apply(new SubmitWithOptions(delayed, SubmitOptions.NONE));
        assertThat(calls).isEmpty();
        assertThat(transaction().policy().requestMs()).isEqualTo(POLICY.requestMs());

        advanceTime(1);
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
    }

    @Test
    void preparedTransactionTakesTheOptionsThatItsSubmitSets() {
        apply(new Prepare(draft(TransactionMode.MESSAGE, POLICY, branch("01"))));
        TransactionPolicy changed = new TransactionPolicy(1, 77, 88, 99, 1, 0, 0, POLICY.headers());
        apply(
                new SubmitWithOptions(
                        draft(TransactionMode.MESSAGE, changed, branch("01")),
                        new SubmitOptions(true, true)));
        assertThat(transaction().policy())
                .extracting(
                        TransactionPolicy::timeoutMs,
                        TransactionPolicy::requestMs,
                        TransactionPolicy::retryMs,
                        TransactionPolicy::maxRetryMs)
                .containsExactly(POLICY.timeoutMs(), 77L, 88L, 99L);
    }

    @Test
    void sagaRunsItsStepsInOrder() {
        apply(new Submit(saga(branch("01"), branch("02", 0))));
        assertThat(calls).hasSize(1);
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        respond("02", BranchOperation.ACTION, CallResult.SUCCESS);

        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
        assertThat(calls).isEmpty();
        assertThat(transaction().branches()).allMatch(branch -> branch.payload().isEmpty());
    }

    @Test
    void failedActionCompensatesCalledBranchesInReverse() {
        apply(new Submit(saga(branch("01"), branch("02", 0), branch("03", 1))));
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        respond("02", BranchOperation.ACTION, FAILURE);
        respond("02", BranchOperation.COMPENSATE, CallResult.SUCCESS);
        respond("01", BranchOperation.COMPENSATE, CallResult.SUCCESS);

        assertThat(transaction().status()).isEqualTo(TransactionStatus.FAILED);
        assertThat(transaction().reason()).isEqualTo("branch 02 failed: sold out");
        assertThat(calls).isEmpty();
    }

    @Test
    void historyOfARollbackOutlastsManySuccesses() {
        apply(new Submit(saga(branch("01"))));
        respond("01", BranchOperation.ACTION, NO_RESPONSE);
        advanceTime(5_000);
        respond("01", BranchOperation.ACTION, FAILURE);
        respond("01", BranchOperation.COMPENSATE, CallResult.SUCCESS);
        for (int i = 0; i < 1_000; i++) {
            apply(
                    new Submit(
                            new TransactionDraft(
                                    "s" + i,
                                    TransactionMode.SAGA,
                                    POLICY,
                                    "",
                                    "",
                                    "",
                                    List.of(branch("01")))));
            respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        }
        CallHistory history = machine.historyOf("g").orElseThrow();
        assertThat(history.branches()).map(TransactionBranch::payload).containsExactly("{}");
        assertThat(history.attempts())
                .containsExactly(
                        new CallHistory.Attempt("01", "action", 1, 1_000_000, "nobody there"),
                        new CallHistory.Attempt("01", "action", 2, 1_005_000, "sold out"));
        assertThat(machine.historyOf("s0").orElseThrow().branches()).isEmpty();
        assertThat(machine.historyOf("s999").orElseThrow().branches()).hasSize(1);
    }

    @Test
    void compensationWaitsForTheActionInFlight() {
        apply(new Submit(saga(branch("01"), branch("02"))));
        BranchCall first = Objects.requireNonNull(calls.poll());
        respond("02", BranchOperation.ACTION, FAILURE);
        respond("02", BranchOperation.COMPENSATE, CallResult.SUCCESS);
        assertThat(calls).isEmpty();

        apply(new RecordResult(first.number(), first.leg(), first.attempt(), NO_RESPONSE));
        respond("01", BranchOperation.COMPENSATE, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.FAILED);
    }

    @Test
    void branchesFollowTheirDependencies() {
        apply(new Submit(saga(branch("01"), branch("02"), branch("03", 0, 1))));
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        assertThat(calls).hasSize(1);
        respond("02", BranchOperation.ACTION, CallResult.SUCCESS);
        respond("03", BranchOperation.ACTION, FAILURE);
        respond("03", BranchOperation.COMPENSATE, CallResult.SUCCESS);
        assertThat(calls).hasSize(2);
    }

    @Test
    void backoffDoublesUntilTheCallIsParked() {
        apply(new Submit(saga(branch("01"))));
        int tries = 0;
        while (!transaction().isParked()) {
            respond("01", BranchOperation.ACTION, NO_RESPONSE);
            tries++;
            advanceTime(Math.max(0, Math.min(transaction().dueMs() - nowMs, 100_000)));
            // It stays stalled while the retry is in flight.
            assertThat(transaction().isStalled()).isTrue();
        }
        // 1, 2, 4, 8, 8 … seconds, for a minute.
        assertThat(tries).isBetween(9, 12);
        assertThat(machine.nextDueMs()).isEqualTo(Long.MAX_VALUE);
        assertThat(transaction().problem()).isEqualTo("nobody there");

        apply(new Operate("g", new OperatorRequest(OperatorAction.RETRY, "", "ann", "is back")));
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
        assertThat(transaction().auditEntries()).extracting("action").containsExactly("retry");
    }

    @Test
    void exceedingTheRetryLimitRollsBackASaga() {
        TransactionPolicy limited =
                new TransactionPolicy(0, 1_000, 1_000, 8_000, 60_000, 1, 0, new TreeMap<>());
        apply(new Submit(draft(TransactionMode.SAGA, limited, branch("01"))));
        respond("01", BranchOperation.ACTION, NO_RESPONSE);
        advanceTime(2_000);
        respond("01", BranchOperation.ACTION, NO_RESPONSE);
        respond("01", BranchOperation.COMPENSATE, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.FAILED);
    }

    @Test
    void staleResultIsIgnored() {
        apply(new Submit(saga(branch("01"))));
        BranchCall first = Objects.requireNonNull(calls.peek());
        respond("01", BranchOperation.ACTION, NO_RESPONSE);
        apply(new RecordResult(first.number(), first.leg(), first.attempt(), CallResult.SUCCESS));
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUBMITTED);
    }

    @Test
    void submitConfirmsReservedBranches() {
        apply(new Prepare(draft(TransactionMode.TCC, POLICY)));
        apply(new Register("g", branch("01")));
        apply(new Register("g", branch("02")));
        apply(new Register("g", branch("02")));
        apply(new Submit(draft(TransactionMode.TCC, POLICY)));
        respond("01", BranchOperation.CONFIRM, FAILURE);
        respond("02", BranchOperation.CONFIRM, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUBMITTED);
        advanceTime(2_000);
        respond("01", BranchOperation.CONFIRM, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
    }

    @Test
    void undecidedTransactionIsCancelledOnTimeout() {
        apply(new Prepare(draft(TransactionMode.XA, POLICY)));
        apply(new Register("g", branch("01")));
        apply(new Register("g", branch("02")));
        advanceTime(10_000);
        respond("02", BranchOperation.ROLLBACK, CallResult.SUCCESS);
        respond("01", BranchOperation.ROLLBACK, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.FAILED);
        assertThat(apply(new Submit(draft(TransactionMode.XA, POLICY))))
                .isInstanceOf(Conflict.class);
        assertThat(apply(new Register("g", branch("03")))).isInstanceOf(Conflict.class);
    }

    @Test
    void aDecisionIsMadeOnce() {
        apply(new Prepare(draft(TransactionMode.TCC, POLICY)));
        apply(new Register("g", branch("01")));
        assertThat(apply(new Submit(draft(TransactionMode.TCC, POLICY)))).isInstanceOf(Done.class);
        assertThat(apply(new Abort("g", ""))).isInstanceOf(Conflict.class);
        assertThat(apply(new Submit(draft(TransactionMode.TCC, POLICY)))).isInstanceOf(Done.class);
        assertThat(calls).hasSize(1);
    }

    @Test
    void undecidedMessageIsCheckedWithItsSender() {
        apply(new Prepare(draft(TransactionMode.MESSAGE, POLICY, branch("01"))));
        advanceTime(10_000);
        respond("00", BranchOperation.CHECK, NO_RESPONSE);
        advanceTime(1_100);
        respond("00", BranchOperation.CHECK, CallResult.SUCCESS);
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
    }

    @Test
    void aMessageWhoseTransactionWasRolledBackIsNotSent() {
        apply(new Prepare(draft(TransactionMode.MESSAGE, POLICY, branch("01"))));
        advanceTime(10_000);
        respond("00", BranchOperation.CHECK, FAILURE);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.FAILED);
        assertThat(calls).isEmpty();
    }

    @Test
    void messageCanBeDelayed() {
        TransactionPolicy later =
                new TransactionPolicy(
                        10_000, 1_000, 1_000, 8_000, 60_000, 0, 5_000, new TreeMap<>());
        apply(new Submit(draft(TransactionMode.MESSAGE, later, branch("01"))));
        assertThat(calls).isEmpty();
        advanceTime(5_000);
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
    }

    private static TransactionBranch step(String id, BranchLeg.State state) {
        return new TransactionBranch(
                id, "7 left", List.of(), BranchLeg.to("").ended(state, 0, ""), BranchLeg.to(""));
    }

    @Test
    void workflowEndsWithTheReportedResult() {
        apply(new Prepare(draft(TransactionMode.WORKFLOW, POLICY)));
        apply(new Register("g", step("01-action", BranchLeg.State.SUCCEEDED)));
        apply(new Register("g", step("01-action", BranchLeg.State.FAILED)));
        assertThat(transaction().branches()).hasSize(1);
        assertThat(transaction().branches().getFirst().payload()).isEqualTo("7 left");

        assertThat(apply(new Submit(draft(TransactionMode.WORKFLOW, POLICY))))
                .isInstanceOf(Conflict.class);
        assertThat(apply(new Abort("g", ""))).isInstanceOf(Conflict.class);
        assertThat(apply(new Finish("g", true, "paid"))).isInstanceOf(Done.class);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
        assertThat(apply(new Finish("g", true, "paid"))).isInstanceOf(Done.class);
        assertThat(apply(new Finish("g", false, ""))).isInstanceOf(Conflict.class);
        // A repeated prepare returns the workflow's result.
        assertThat(apply(new Prepare(draft(TransactionMode.WORKFLOW, POLICY))))
                .isEqualTo(new Done(transaction()));
        assertThat(transaction().reason()).isEqualTo("paid");
        assertThat(machine.nextDueMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void idleWorkflowIsResumed() {
        apply(new Prepare(draft(TransactionMode.WORKFLOW, POLICY)));
        advanceTime(9_000);
        apply(new Register("g", step("01-action", BranchLeg.State.SUCCEEDED)));
        advanceTime(9_000);
        assertThat(calls).isEmpty();
        advanceTime(1_000);
        respond("00", BranchOperation.CHECK, NO_RESPONSE);
        advanceTime(1_100);
        // The application should report its result before it responds. If it has not, it is called
        // again.
        respond("00", BranchOperation.CHECK, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.PREPARED);
        advanceTime(1_100);
        apply(new Finish("g", false, "sold out"));
        respond("00", BranchOperation.CHECK, FAILURE);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.FAILED);
        assertThat(transaction().reason()).isEqualTo("sold out");
        assertThat(calls).isEmpty();
    }

    @Test
    void operatorSkipsAManuallyCompletedCall() {
        apply(new Submit(saga(branch("01"), branch("02", 0))));
        OperatorRequest skip =
                new OperatorRequest(OperatorAction.SKIP, "01", "ann", "paid in cash");
        assertThat(apply(new Operate("g", skip))).isInstanceOf(Conflict.class);
        respond("01", BranchOperation.ACTION, NO_RESPONSE);
        assertThat(apply(new Operate("g", skip))).isInstanceOf(Done.class);
        respond("02", BranchOperation.ACTION, CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
        assertThat(transaction().auditEntries().getFirst().reason()).isEqualTo("paid in cash");
    }

    @Test
    void operatorRollsBackARunningSaga() {
        apply(new Submit(saga(branch("01"), branch("02", 0))));
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        respond("02", BranchOperation.ACTION, NO_RESPONSE);
        apply(new Operate("g", new OperatorRequest(OperatorAction.COMPENSATE, "", "ann", "fraud")));
        respond("02", BranchOperation.COMPENSATE, CallResult.SUCCESS);
        respond("01", BranchOperation.COMPENSATE, CallResult.SUCCESS);
        assertThat(transaction().reason()).isEqualTo("fraud");
    }

    @Test
    void nextLeaderFindsPendingCalls() {
        apply(new Submit(saga(branch("01"), branch("02"))));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.snapshot(
                part -> {
                    byte[] bytes = new byte[part.remaining()];
                    part.get(bytes);
                    snapshot.writeBytes(bytes);
                });
        TransactionMachine next = new TransactionMachine(new GlobalTransactionView(), calls::add);
        next.restore(machine.writtenVersion(), ByteBuffer.wrap(snapshot.toByteArray()));
        assertThat(next.digest()).isEqualTo(machine.digest());

        ArrayDeque<BranchCall> open = new ArrayDeque<>();
        next.forEachPendingCall(
                (call, wanted) -> {
                    assertThat(wanted).isTrue();
                    open.add(call);
                });
        assertThat(open).containsExactlyElementsOf(calls);
    }

    @Test
    void oldEndedTransactionsArePurged() {
        apply(new Submit(saga(branch("01"))));
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        apply(new Purge(10, nowMs));
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
        apply(new Purge(0, nowMs));
        assertThat(view.find("g")).isNull();
        assertThat(apply(new Abort("g", ""))).isInstanceOf(NotFound.class);
    }

    @Test
    void archivedGidRunsAgainOnlyAfterItsOutcomeExpires() {
        apply(new Submit(saga(branch("01"))));
        respond("01", BranchOperation.ACTION, CallResult.SUCCESS);
        apply(new GlobalTransactionCommand.Archive(0, nowMs));
        assertThat(view.find("g")).isNull();
        assertThat(apply(new Submit(saga(branch("01"))))).isInstanceOf(TransactionReply.Done.class);
        assertThat(apply(new Abort("g", ""))).isInstanceOf(TransactionReply.Conflict.class);
        assertThat(calls).isEmpty();
        assertThat(machine.hasArchivedOutcomes("default")).isTrue();

        apply(new GlobalTransactionCommand.Archive(0, ++nowMs));
        assertThat(machine.hasArchivedOutcomes("default")).isFalse();
        apply(new Submit(saga(branch("01"))));
        assertThat(calls).hasSize(1);
    }

    @Test
    void archivedWorkflowKeepsItsLongestResult() {
        String result = "€".repeat(TransactionLimits.MAX_RESULT_LENGTH);
        apply(new Prepare(draft(TransactionMode.WORKFLOW, POLICY)));
        apply(new GlobalTransactionCommand.Finish("g", true, result));
        apply(new GlobalTransactionCommand.Archive(0, 0));
        var resumed =
                (TransactionReply.Done) apply(new Prepare(draft(TransactionMode.WORKFLOW, POLICY)));
        assertThat(resumed.transaction().reason()).isEqualTo(result);
    }

    /// Seata's clients take an unknown xid for a successful commit.
    @Test
    void lateCommitOfAnArchivedSeataTransactionReportsItsTimeout() {
        BranchLeg tcc = BranchLeg.to("seata://TCC/shop/stock");
        apply(new Prepare(draft(TransactionMode.XA, POLICY)));
        apply(new Register("g", branch("01").withLegs(tcc, tcc)));
        advanceTime(POLICY.timeoutMs());
        respond("01", BranchOperation.ROLLBACK, CallResult.SUCCESS);
        apply(new GlobalTransactionCommand.Archive(0, 0));
        var conflict =
                (TransactionReply.Conflict) apply(new Submit(draft(TransactionMode.XA, POLICY)));
        assertThat(conflict.transaction().hasTimedOut()).isTrue();
        assertThat(TransactionKind.of(conflict.transaction())).isEqualTo(TransactionKind.TCC);
    }
}
