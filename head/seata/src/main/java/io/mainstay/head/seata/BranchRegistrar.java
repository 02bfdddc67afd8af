package io.mainstay.head.seata;

import io.mainstay.common.Result;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Granted;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Locked;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Unavailable;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionConflict;
import io.mainstay.transactions.api.TransactionStatus;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Handles the requests of resource managers: branch registrations, branch reports and lock
/// queries. Thread-safe; each `done` gets the body of the response, on any thread.
final class BranchRegistrar {

    /// In an AT branch's data: the application manages the local transaction, and holds its row
    /// locks in the database while it retries.
    private static final Pattern MANUAL_COMMIT = Pattern.compile("\"autoCommit\"\\s*:\\s*false");

    private final GlobalTransactionCoordinator transactions;
    private final RowLocks locks;

    BranchRegistrar(GlobalTransactionCoordinator transactions, RowLocks locks) {
        this.transactions = transactions;
        this.locks = locks;
    }

    void register(SeataRequest.BranchRegister request, SeataClient client, Consumer<byte[]> done) {
        if (request.type() == SeataBranchType.AT) {
            lockAndAdd(request, client, done);
        } else if (request.type() == SeataBranchType.SAGA) {
            registerSagaStep(request, client, done);
        } else {
            add(request, client, List.of(), done);
        }
    }

    /// The engine recovers all steps of a saga, so a step only needs an id. If the saga runs inside
    /// another transaction, the step is a branch whose second phase goes to the engine.
    private void registerSagaStep(
            SeataRequest.BranchRegister request, SeataClient client, Consumer<byte[]> done) {
        transactions.read(
                request.xid(),
                outcome -> {
                    if (!(outcome instanceof Result.Applied(var transaction))) {
                        done.accept(rejected(outcome));
                    } else if (SagaRecovery.isSaga(transaction.note())) {
                        client.onBranchAdded().run();
                        done.accept(SeataResponses.branchRegistered(transactions.newNumbers(1)));
                    } else {
                        add(request, client, List.of(), done);
                    }
                });
    }

    private void lockAndAdd(
            SeataRequest.BranchRegister request, SeataClient client, Consumer<byte[]> done) {
        List<String> rows;
        try {
            rows = LockKeyParser.parse(request.rows());
        } catch (IllegalArgumentException tooMany) {
            done.accept(
                    SeataResponses.branchRejected(
                            String.valueOf(tooMany.getMessage()),
                            SeataResponses.BRANCH_REGISTER_FAILED));
            return;
        }
        if (rows.isEmpty()) {
            add(request, client, List.of(), done);
            return;
        }
        locks.acquire(
                request.resource(),
                request.xid(),
                rows,
                outcome -> {
                    switch (outcome) {
                        case Granted(List<String> newlyLocked) ->
                                add(request, client, newlyLocked, done);
                        case Locked conflict -> onLockConflict(conflict, request, client, done);
                        case Unavailable(String message) ->
                                done.accept(
                                        SeataResponses.branchRejected(
                                                message, SeataResponses.BRANCH_REGISTER_FAILED));
                    }
                });
    }

    /// A client that retries with its local locks held would block the owner's rollback.
    private void onLockConflict(
            Locked conflict,
            SeataRequest.BranchRegister request,
            SeataClient client,
            Consumer<byte[]> done) {
        if (!MANUAL_COMMIT.matcher(request.data()).find()) {
            done.accept(lockConflict(conflict, client, false));
            return;
        }
        transactions.read(
                conflict.gid(),
                outcome -> {
                    boolean isRollingBack =
                            outcome instanceof Result.Applied(var owner)
                                    && owner.status() == TransactionStatus.ABORTING;
                    done.accept(lockConflict(conflict, client, isRollingBack));
                });
    }

    private static byte[] lockConflict(Locked conflict, SeataClient client, boolean failFast) {
        return SeataResponses.branchRejected(
                "Row %s is locked by transaction %s".formatted(conflict.row(), conflict.gid()),
                failFast
                        ? SeataClient.failFastCode(client.version())
                        : SeataResponses.LOCK_CONFLICT);
    }

    /// @param newlyLocked the rows that were locked for this branch
    private void add(
            SeataRequest.BranchRegister request,
            SeataClient client,
            List<String> newlyLocked,
            Consumer<byte[]> done) {
        long number = transactions.newNumbers(1);
        String id = Long.toString(number);
        String resource =
                request.type() == SeataBranchType.SAGA ? client.sagaResource() : request.resource();
        boolean isRemoteAction =
                request.type() == SeataBranchType.TCC && !client.resources().contains(resource);
        String application = isRemoteAction ? "" : client.application();
        BranchLeg leg =
                BranchLeg.to(
                        new SeataBranchTarget(
                                        request.type(), application, resource, client.address())
                                .toString());
        transactions.addBranch(
                request.xid(),
                new TransactionBranch(id, request.data(), List.of(), leg, leg),
                outcome -> {
                    if (outcome instanceof Result.Applied(var owner)) {
                        client.onBranchAdded().run();
                        countBranch(
                                client.traffic(),
                                owner.user(),
                                isRemoteAction ? resource : application);
                        done.accept(SeataResponses.branchRegistered(number));
                    } else if (outcome
                                    instanceof
                                    Result.Rejected(TransactionConflict(var transaction), _)
                            && transaction.branch(id).isPresent()) {
                        add(request, client, newlyLocked, done);
                    } else if (newlyLocked.isEmpty() || outcome instanceof Result.Unknown) {
                        // After an unknown outcome the branch may exist, and needs its rows.
                        done.accept(rejected(outcome));
                    } else {
                        locks.release(
                                request.resource(),
                                request.xid(),
                                newlyLocked,
                                () -> done.accept(rejected(outcome)));
                    }
                });
    }

    /// @param initiator the application that began the transaction
    private static void countBranch(ClientTraffic traffic, String initiator, String participant) {
        traffic.flowFrom(
                        initiator,
                        FlowKind.BRANCH,
                        traffic.namespace(),
                        SeataBranchTarget.SCHEME + "://" + participant)
                .add(1);
    }

    private static byte[] rejected(Result<GlobalTransaction> outcome) {
        return SeataResponses.branchRejected(
                outcome.message(),
                switch (outcome) {
                    case Result.Rejected(var reason, _) when reason == Result.Kind.NOT_FOUND ->
                            SeataResponses.TRANSACTION_NOT_FOUND;
                    case Result.Rejected(TransactionConflict _, _) -> SeataResponses.NOT_ACTIVE;
                    default -> SeataResponses.BRANCH_REGISTER_FAILED;
                });
    }

    /// Stores the action context that a TCC or saga method added after its branch was registered,
    /// or that an XA branch has nothing left to commit.
    void report(SeataRequest.BranchReport report, SeataClient client, Consumer<byte[]> done) {
        boolean hasEnded =
                report.type() == SeataBranchType.XA
                        && (report.status() == SeataBranchResponse.PHASE_ONE_FAILED
                                || report.status() == SeataBranchResponse.PHASE_ONE_PREPARE_FAILED
                                || report.status() == SeataBranchResponse.PHASE_ONE_READ_ONLY);
        String data = hasEnded ? SeataBranchCaller.ENDED_IN_PHASE_ONE : report.data();
        if (data.isEmpty()) {
            done.accept(SeataResponses.reportSuccess());
            return;
        }
        String id = Long.toString(report.branch());
        Consumer<Result<GlobalTransaction>> respond =
                outcome -> done.accept(reportResponse(outcome));
        if (!client.isRestricted()) {
            transactions.updateBranch(report.xid(), id, data, respond);
            return;
        }
        readReported(
                report,
                client,
                outcome -> {
                    if (outcome.isApplied()) {
                        transactions.updateBranch(report.xid(), id, data, respond);
                    } else {
                        respond.accept(outcome);
                    }
                });
    }

    /// Reads the transaction of a report. The outcome is a conflict unless it has the branch and
    /// the client may report on it.
    void readReported(
            SeataRequest.BranchReport report,
            SeataClient client,
            Consumer<Result<GlobalTransaction>> done) {
        String id = Long.toString(report.branch());
        transactions.read(
                report.xid(),
                outcome -> {
                    if (outcome instanceof Result.Applied(var transaction)
                            && transaction
                                    .branch(id)
                                    .filter(branch -> client.mayReport(branch.forward().target()))
                                    .isEmpty()) {
                        String message =
                                "Transaction %s has no branch %s that belongs to application %s"
                                        .formatted(transaction.gid(), id, client.application());
                        done.accept(
                                new Result.Rejected<>(
                                        new TransactionConflict(transaction), message));
                    } else {
                        done.accept(outcome);
                    }
                });
    }

    private static byte[] reportResponse(Result<GlobalTransaction> outcome) {
        String problem = outcome.message();
        return switch (outcome) {
            case Result.Applied(_) -> SeataResponses.reportSuccess();
            case Result.Rejected(var reason, _) when reason == Result.Kind.NOT_FOUND ->
                    SeataResponses.reportFailure(problem, SeataResponses.TRANSACTION_NOT_FOUND);
            case Result.Rejected(TransactionConflict _, _) ->
                    SeataResponses.reportFailure(problem, SeataResponses.BRANCH_NOT_FOUND);
            default -> SeataResponses.reportFailure(problem, SeataResponses.REPORT_FAILED);
        };
    }

    void queryLocks(SeataRequest.LockQuery query, Consumer<byte[]> done) {
        List<String> rows;
        try {
            rows = LockKeyParser.parse(query.rows());
        } catch (IllegalArgumentException tooMany) {
            done.accept(SeataResponses.lockQueryFailure(String.valueOf(tooMany.getMessage())));
            return;
        }
        locks.checkLockable(
                query.resource(),
                query.xid(),
                rows,
                isLockable -> done.accept(SeataResponses.lockQueryResult(isLockable)));
    }
}
