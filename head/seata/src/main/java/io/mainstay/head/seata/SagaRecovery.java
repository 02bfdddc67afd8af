package io.mainstay.head.seata;

import io.mainstay.common.Result;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Recovers the sagas of Seata's state machine engine. Thread-safe.
///
/// The engine runs in the application, stores its progress in the application's database, and
/// reports how a saga ended. A saga that times out or reports a failure is recovered through one
/// branch, [TransactionBranch#ENGINE_ID]: its commit resumes the saga, and its rollback compensates
/// it.
///
/// A stored saga from below format level 5 is an ordinary two-phase transaction. If release 0.2.0
/// began it, it lacks that branch until it reports, and cannot change its direction with that report.
final class SagaRecovery {

    /// The engine names its transactions like this.
    private static final String NAME_PREFIX = "$Saga_";

    /// Makes the engine apply the state machine's `RecoverStrategy`.
    private static final String AFTER_TIMEOUT = "TimeoutRollbacking";

    private static final String FAILED = "the saga failed";
    private static final String COMPENSATING = "the saga is being compensated";

    private final GlobalTransactionCoordinator transactions;

    SagaRecovery(GlobalTransactionCoordinator transactions) {
        this.transactions = transactions;
    }

    static boolean isSaga(String transactionName) {
        return transactionName.startsWith(NAME_PREFIX);
    }

    /// Turns the draft of a new transaction into that of a saga.
    TransactionDraft withEngine(TransactionDraft draft, SeataClient client) {
        return new TransactionDraft(
                draft.gid(),
                TransactionMode.STATE_MACHINE,
                draft.policy(),
                draft.checkTarget(),
                draft.note(),
                draft.user(),
                List.of(engine(client)));
    }

    private static TransactionBranch engine(SeataClient client) {
        BranchLeg leg =
                BranchLeg.to(
                        new SeataBranchTarget(
                                        SeataBranchType.SAGA,
                                        client.application(),
                                        client.sagaResource())
                                .toString());
        return new TransactionBranch(
                TransactionBranch.ENGINE_ID, AFTER_TIMEOUT, List.of(), leg, leg);
    }

    /// Handles a global report. Changes nothing if the transaction is not a saga: a saga nested in
    /// another transaction also reports, and must not decide the outer transaction.
    void report(
            SeataRequest.GlobalReport report,
            SeataClient client,
            Consumer<Result<GlobalTransaction>> done) {
        String xid = report.xid();
        TransactionStatus status =
                switch (report.status()) {
                    case GlobalStatus.COMMITTED -> TransactionStatus.SUCCEEDED;
                    case GlobalStatus.ROLLBACKED, GlobalStatus.FINISHED -> TransactionStatus.FAILED;
                    case GlobalStatus.COMMIT_RETRYING -> TransactionStatus.SUBMITTED;
                    default -> TransactionStatus.ABORTING;
                };
        Consumer<Result<GlobalTransaction>> onRead =
                outcome -> {
                    if (!(outcome instanceof Result.Applied(var transaction))
                            || !isSaga(transaction.note())) {
                        done.accept(outcome);
                    } else if (transaction.hasEngine()) {
                        record(transaction, status, done);
                    } else {
                        // A node of 0.2.0 began it.
                        transactions.register(
                                xid, engine(client), _ -> decide(transaction, status, done));
                    }
                };
        transactions
                .findLocal(xid)
                .ifPresentOrElse(
                        transaction -> onRead.accept(new Result.Applied<>(transaction)),
                        () -> transactions.read(xid, onRead));
    }

    private void record(
            GlobalTransaction saga,
            TransactionStatus status,
            Consumer<Result<GlobalTransaction>> done) {
        transactions.reportSaga(saga.gid(), status, reason(status), done);
    }

    private static String reason(TransactionStatus status) {
        return status == TransactionStatus.FAILED ? FAILED : COMPENSATING;
    }

    /// Records the report of a saga that was begun without an engine branch.
    private void decide(
            GlobalTransaction saga,
            TransactionStatus status,
            Consumer<Result<GlobalTransaction>> done) {
        String xid = saga.gid();
        if (status == TransactionStatus.SUCCEEDED || status == TransactionStatus.SUBMITTED) {
            transactions.submit(
                    new TransactionDraft(
                            xid, TransactionMode.XA, saga.policy(), "", "", "", List.of()),
                    done);
            return;
        }
        transactions.abort(
                xid,
                reason(status),
                outcome -> {
                    if (outcome.isRejectedAs(Result.Kind.CONFLICT)) {
                        // A further commit would resume a saga that has compensated steps.
                        String reason = reason(status) + " after it was resumed; check its state";
                        transactions.operate(
                                xid,
                                new OperatorRequest(OperatorAction.STOP, "", "", reason),
                                done);
                    } else {
                        done.accept(outcome);
                    }
                });
    }

    /// Whether the engine reported the end of the saga, and [#decide] recorded it as an abort.
    boolean hasNothingToCompensate(BranchCall call) {
        return call.op() == BranchOperation.ROLLBACK
                && transactions
                        .findLocal(call.gid())
                        .filter(transaction -> transaction.reason().equals(FAILED))
                        .isPresent();
    }

    /// Returns the name of the global status, which the engine expects as the branch's data.
    String applicationData(BranchCall call) {
        if (call.op() == BranchOperation.COMMIT) {
            return "CommitRetrying";
        }
        return transactions.findLocal(call.gid()).filter(GlobalTransaction::hasTimedOut).isPresent()
                ? AFTER_TIMEOUT
                : "RollbackRetrying";
    }

    /// Changes the saga's direction if the engine's response requests it. If that change is lost,
    /// the call is retried and gets the same response.
    void onResponse(BranchCall call, SeataBranchResponse response, Runnable done) {
        TransactionStatus status = newDirection(call.op(), response.status());
        GlobalTransaction saga = transactions.findLocal(call.gid()).orElse(null);
        if (status == null || saga == null) {
            done.run();
        } else {
            record(saga, status, _ -> done.run());
        }
    }

    private static @Nullable TransactionStatus newDirection(BranchOperation op, int branchStatus) {
        if (op == BranchOperation.ROLLBACK) {
            // The state machine's RecoverStrategy is Forward.
            return branchStatus == SeataBranchResponse.COMMIT_FAILED
                    ? TransactionStatus.SUBMITTED
                    : null;
        }
        return switch (branchStatus) {
            case SeataBranchResponse.ROLLED_BACK, SeataBranchResponse.PHASE_ONE_FAILED ->
                    TransactionStatus.FAILED;
            case SeataBranchResponse.ROLLBACK_FAILED -> TransactionStatus.ABORTING;
            default -> null;
        };
    }
}
