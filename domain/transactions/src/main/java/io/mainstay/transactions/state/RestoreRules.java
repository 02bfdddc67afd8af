package io.mainstay.transactions.state;

import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

/// Selects and parks the transactions whose outcome a restore may have lost. Their timeout would
/// cancel branches that have been confirmed since, and a repeated action may get another result.
final class RestoreRules {

    private RestoreRules() {}

    /// Whether the transaction can still end either way, without a check-back that knows the outcome.
    static boolean needsParking(GlobalTransaction open) {
        if (open.isInDoubt() || open.mode() == TransactionMode.MESSAGE) {
            return false;
        }
        return open.status() == TransactionStatus.PREPARED
                || (open.status() == TransactionStatus.SUBMITTED
                        && open.mode() == TransactionMode.SAGA)
                || (open.hasEngine() && !BranchCommandApplier.hasEngineFinished(open));
    }

    static TransactionTransition park(GlobalTransaction open, long nowMs) {
        // A saga's timeout would roll it back as soon as it resumes.
        TransactionTransition transition =
                new TransactionTransition(
                        open.mode() == TransactionMode.SAGA
                                ? open.withPolicy(open.policy().withoutTimeout())
                                : open,
                        nowMs);
        transition.park();
        return transition;
    }
}
