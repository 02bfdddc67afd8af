package io.mainstay.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.StateMachine.Applied;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionKind;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Abort;
import io.mainstay.transactions.command.GlobalTransactionCommand.AddBranch;
import io.mainstay.transactions.command.GlobalTransactionCommand.FireTimers;
import io.mainstay.transactions.command.GlobalTransactionCommand.Operate;
import io.mainstay.transactions.command.GlobalTransactionCommand.Prepare;
import io.mainstay.transactions.command.GlobalTransactionCommand.RecordResult;
import io.mainstay.transactions.command.GlobalTransactionCommand.ReportSaga;
import io.mainstay.transactions.command.GlobalTransactionCommand.Submit;
import io.mainstay.transactions.command.GlobalTransactionCommand.UpdateBranch;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.command.TransactionReply.Conflict;
import io.mainstay.transactions.command.TransactionReply.Done;
import io.mainstay.transactions.view.GlobalTransactionView;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Tests the commands that Seata transactions need: added branches, updated payloads and sagas.
class SeataRulesTest {

    private static final TransactionPolicy POLICY =
            new TransactionPolicy(10_000, 1_000, 1_000, 8_000, 60_000, 0, 0, new TreeMap<>());
    private static final CallResult FAILED = CallResult.unknown("it failed");

    private final ArrayDeque<BranchCall> calls = new ArrayDeque<>();
    private final GlobalTransactionView view = new GlobalTransactionView();
    private final TransactionMachine machine = new TransactionMachine(view, calls::add);
    private long nowMs = 1_000_000;
    private long offset;

    private TransactionReply apply(GlobalTransactionCommand command) {
        int level = GlobalTransactionCommand.CODEC.levelOf(command);
        Applied<TransactionReply> applied =
                machine.apply(
                        ++offset,
                        nowMs,
                        machine.decode(level, GlobalTransactionCommand.CODEC.encode(command)));
        machine.publish(offset);
        applied.effects().forEach(Runnable::run);
        return applied.reply();
    }

    private BranchCall respond(CallResult result) {
        BranchCall call = calls.remove();
        apply(new RecordResult(call.number(), call.leg(), call.attempt(), result));
        return call;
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

    private static TransactionBranch branch(String id, String type) {
        BranchLeg leg = BranchLeg.to("seata://" + type + "/shop/resource");
        return new TransactionBranch(id, "old", List.of(), leg, leg);
    }

    private static TransactionDraft draft(TransactionMode mode, TransactionBranch... branches) {
        return new TransactionDraft(
                "g", mode, POLICY, TransactionKind.SEATA, "", "", List.of(branches));
    }

    private void beginSaga() {
        apply(
                new Prepare(
                        draft(
                                TransactionMode.STATE_MACHINE,
                                branch(TransactionBranch.ENGINE_ID, "SAGA"))));
    }

    @Test
    void aDuplicateBranchIdIsAConflict() {
        apply(new Prepare(draft(TransactionMode.XA)));
        assertThat(apply(new AddBranch("g", branch("1", "TCC")))).isInstanceOf(Done.class);
        assertThat(apply(new AddBranch("g", branch("1", "TCC")))).isInstanceOf(Conflict.class);
    }

    @Test
    void repliesToBranchChangesOmitTheBranches() {
        apply(new Prepare(draft(TransactionMode.XA)));
        Done added = (Done) apply(new AddBranch("g", branch("1", "TCC")));
        Done updated = (Done) apply(new UpdateBranch("g", "1", "new"));

        assertThat(added.transaction().branches()).isEmpty();
        assertThat(updated.transaction().branches()).isEmpty();
        assertThat(transaction().branches()).hasSize(1);
    }

    @Test
    void theKindFollowsTheBranches() {
        apply(new Prepare(draft(TransactionMode.XA)));
        assertThat(TransactionKind.of(transaction())).isEqualTo(TransactionKind.AT);
        apply(new AddBranch("g", branch("1", "TCC")));
        assertThat(TransactionKind.of(transaction())).isEqualTo(TransactionKind.TCC);
        apply(new AddBranch("g", branch("2", "AT")));
        assertThat(TransactionKind.of(transaction())).isEqualTo(TransactionKind.AT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyBranchOfALargeTransactionIsCalledOnce(boolean commits) {
        int count = Boolean.getBoolean("mainstay.long") ? 10_000 : 1_000;
        apply(new Prepare(draft(TransactionMode.XA)));
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add("b" + i);
            apply(new AddBranch("g", branch(ids.getLast(), "AT")));
        }
        if (count == 10_000) {
            assertThat(apply(new AddBranch("g", branch("x", "AT")))).isInstanceOf(Conflict.class);
        }
        apply(commits ? new Submit(draft(TransactionMode.XA)) : new Abort("g", ""));
        assertThat(calls).hasSize(commits ? 200 : 1);
        List<String> called = new ArrayList<>();
        while (!calls.isEmpty()) {
            called.add(respond(CallResult.SUCCESS).branch());
        }
        assertThat(called).isEqualTo(commits ? ids : ids.reversed());
        assertThat(transaction().status())
                .isEqualTo(commits ? TransactionStatus.SUCCEEDED : TransactionStatus.FAILED);
    }

    @Test
    void theSecondPhaseGetsTheUpdatedPayload() {
        apply(new Prepare(draft(TransactionMode.XA)));
        apply(new AddBranch("g", branch("1", "TCC")));
        apply(new UpdateBranch("g", "1", "new"));
        assertThat(apply(new UpdateBranch("g", "2", "new"))).isInstanceOf(Conflict.class);
        apply(new Submit(draft(TransactionMode.XA)));
        assertThat(respond(CallResult.SUCCESS).payload()).isEqualTo("new");
        assertThat(apply(new UpdateBranch("g", "1", "late"))).isInstanceOf(Conflict.class);
    }

    @Test
    void aSagaThatReportsItsEndIsNotCalled() {
        beginSaga();
        apply(new ReportSaga("g", TransactionStatus.SUCCEEDED, ""));
        assertThat(transaction().status()).isEqualTo(TransactionStatus.SUCCEEDED);
        assertThat(calls).isEmpty();
        assertThat(apply(new ReportSaga("g", TransactionStatus.FAILED, "x")))
                .isInstanceOf(Conflict.class);
    }

    @Test
    void aFailedCompensationIsRetriedWithBackoff() {
        beginSaga();
        apply(new ReportSaga("g", TransactionStatus.ABORTING, "x"));
        assertThat(respond(FAILED).op()).isEqualTo(BranchOperation.ROLLBACK);
        apply(new ReportSaga("g", TransactionStatus.ABORTING, "x"));
        assertThat(calls).isEmpty();
        assertThat(transaction().status()).isEqualTo(TransactionStatus.ABORTING);
        advanceTime(2_000);
        respond(CallResult.SUCCESS);
        assertThat(transaction().status()).isEqualTo(TransactionStatus.FAILED);
    }

    @Test
    void otherBranchesWaitUntilTheEngineHasFinished() {
        beginSaga();
        apply(new AddBranch("g", branch("1", "AT")));
        advanceTime(10_000);
        assertThat(transaction().hasTimedOut()).isTrue();
        apply(new ReportSaga("g", TransactionStatus.SUBMITTED, ""));
        assertThat(respond(FAILED).branch()).isEqualTo(TransactionBranch.ENGINE_ID);
        apply(new AddBranch("g", branch("2", "AT")));
        assertThat(calls)
                .extracting(BranchCall::branch)
                .containsExactly(TransactionBranch.ENGINE_ID);

        apply(new ReportSaga("g", TransactionStatus.FAILED, "x"));
        respond(FAILED);
        assertThat(apply(new ReportSaga("g", TransactionStatus.SUBMITTED, "")))
                .isInstanceOf(Conflict.class);
        assertThat(List.of(respond(CallResult.SUCCESS), respond(CallResult.SUCCESS)))
                .extracting(call -> call.branch() + " " + call.op())
                .containsExactly("2 ROLLBACK", "1 ROLLBACK");
        assertThat(transaction().status()).isEqualTo(TransactionStatus.FAILED);
        assertThat(transaction().isStopped()).isFalse();
    }

    @Test
    void stoppedTransactionIsMarkedAsStopped() {
        beginSaga();
        apply(new Operate("g", new OperatorRequest(OperatorAction.STOP, "", "me", "because")));
        assertThat(transaction().isStopped()).isTrue();
    }
}
