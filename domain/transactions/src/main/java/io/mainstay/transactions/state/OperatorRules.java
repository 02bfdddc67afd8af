package io.mainstay.transactions.state;

import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;

/// What an operator's word does to a transaction, and when it is refused.
final class OperatorRules {

    private OperatorRules() {}

    /// Does it, or says why not: a sentence.
    static String tryApply(TransactionTransition transition, GlobalTransaction found, OperatorRequest request) {
        if (found.hasEnded()) {
            return "the transaction %s has ended".formatted(found.gid());
        }
        return switch (request.action()) {
            case RETRY ->
                    transition.retryNow() > 0
                            ? ""
                            : "nothing of %s waits for another try".formatted(found.gid());
            case COMPENSATE -> compensate(transition, found, request.reason());
            case SKIP ->
                    transition.skip(request.branch(), request.reason())
                            ? ""
                            : "%s has no branch %s that waits for another try"
                                    .formatted(found.gid(), request.branch());
            case STOP -> {
                transition.stop(request.reason());
                yield "";
            }
        };
    }

    private static String compensate(TransactionTransition transition, GlobalTransaction found, String reason) {
        boolean canRollBack =
                found.status() == TransactionStatus.PREPARED && found.mode() != TransactionMode.WORKFLOW
                        || found.status() == TransactionStatus.SUBMITTED && found.mode() == TransactionMode.SAGA;
        if (!canRollBack) {
            return found.mode() == TransactionMode.WORKFLOW
                    ? "%s is a workflow, which only its program undoes".formatted(found.gid())
                    : "%s is %s: what is decided is not undone"
                            .formatted(found.gid(), EnumLabels.of(found.status()));
        }
        transition.abort(reason);
        return "";
    }
}
