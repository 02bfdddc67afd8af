package io.mainstay.transactions.state;

import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

/// Applies an operator's request to a global transaction (retry, commit, compensate, skip a branch
/// or stop), or rejects it.
final class OperatorRules {

    private OperatorRules() {}

    /// Applies the request and returns an empty string, or returns the reason for its rejection.
    static String tryApply(
            TransactionTransition transition, GlobalTransaction found, OperatorRequest request) {
        if (found.hasEnded()) {
            return "Transaction %s has already ended".formatted(found.gid());
        }
        if (found.isInDoubt()
                && (request.action() == OperatorAction.RETRY
                        || request.action() == OperatorAction.SKIP)) {
            return "Transaction %s was parked by a restore: commit or compensate it with 'mainstay transaction resolve'"
                    .formatted(found.gid());
        }
        return switch (request.action()) {
            case RETRY ->
                    transition.retryNow() > 0
                            ? ""
                            : "Transaction %s has no call that is waiting for a retry"
                                    .formatted(found.gid());
            case COMMIT -> commit(transition, found);
            case COMPENSATE -> compensate(transition, found, request.reason());
            case SKIP ->
                    transition.skip(request.branch(), request.reason())
                            ? ""
                            : "Transaction %s has no branch %s that is waiting for a retry"
                                    .formatted(found.gid(), request.branch());
            case STOP -> {
                transition.stop(request.reason());
                yield "";
            }
        };
    }

    private static String commit(TransactionTransition transition, GlobalTransaction found) {
        if (!found.isInDoubt()) {
            return "Transaction %s is not parked by a restore, so only its application can commit it"
                    .formatted(found.gid());
        }
        // A workflow stays prepared until its application reports the result.
        if (found.mode() != TransactionMode.WORKFLOW) {
            transition.endWith(TransactionStatus.SUBMITTED, "");
        }
        transition.retryNow();
        return "";
    }

    private static String compensate(
            TransactionTransition transition, GlobalTransaction found, String reason) {
        boolean canRollBack =
                found.status() == TransactionStatus.PREPARED
                                && found.mode() != TransactionMode.WORKFLOW
                        || found.status() == TransactionStatus.SUBMITTED
                                && found.mode() == TransactionMode.SAGA
                        || found.isInDoubt() && found.hasEngine();
        if (!canRollBack) {
            return found.mode() == TransactionMode.WORKFLOW
                    ? "Transaction %s is a workflow, which only its application can roll back"
                            .formatted(found.gid())
                    : "Transaction %s is %s and cannot be compensated: its outcome is already decided"
                            .formatted(found.gid(), EnumLabels.of(found.status()));
        }
        transition.abort(reason);
        return "";
    }
}
