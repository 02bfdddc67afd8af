package io.mainstay.transactions.state;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

/// Computes when a global transaction's timeout, retries and delay are due.
/// [TransactionTransition] acts on these deadlines: it aborts a transaction that has timed out.
///
/// @param old the transaction before the current change
record TransactionDeadlines(GlobalTransaction old) {

    /// Whether the transaction's timeout has expired.
    boolean hasTimedOut(long nowMs) {
        long timeoutMs = old.policy().timeoutMs();
        return timeoutMs > 0 && nowMs >= timeoutStartMs(old.changedMs()) + timeoutMs;
    }

    /// A workflow's timeout restarts with each report from its application.
    private long timeoutStartMs(long lastReportMs) {
        return old.mode() == TransactionMode.WORKFLOW ? lastReportMs : old.createdMs();
    }

    /// @param status the status after the change; `legs` also reflects the change
    /// @return [Long#MAX_VALUE] if nothing is due
    long nextDueMs(TransactionStatus status, LegTable legs, long nowMs) {
        if (status.isFinal()) {
            return Long.MAX_VALUE;
        }
        long next = Long.MAX_VALUE;
        for (int number = 0; number < legs.count(); number++) {
            BranchLeg leg = legs.get(number);
            if (LegTable.isActiveIn(status, number) && leg.state() == BranchLeg.State.PAUSED) {
                next = Math.min(next, leg.atMs());
            }
        }
        if (old.policy().timeoutMs() > 0 && isTimeoutPending(status, legs, nowMs)) {
            next = Math.min(next, timeoutStartMs(nowMs) + old.policy().timeoutMs());
        }
        long earliestMs = old.createdMs() + old.policy().delayMs();
        return status == TransactionStatus.SUBMITTED && nowMs < earliestMs
                ? Math.min(next, earliestMs)
                : next;
    }

    /// Whether the timeout can still expire.
    private boolean isTimeoutPending(TransactionStatus status, LegTable legs, long nowMs) {
        if (old.mode() == TransactionMode.WORKFLOW) {
            // After the first call to resume the workflow, the retry backoff applies instead.
            return legs.get(LegTable.CHECK).state() == BranchLeg.State.WAITING;
        }
        boolean mayTimeOut =
                status == TransactionStatus.PREPARED
                        || status == TransactionStatus.SUBMITTED
                                && old.mode() == TransactionMode.SAGA;
        return mayTimeOut && !hasTimedOut(nowMs);
    }
}
