package io.mainstay.transactions.state;

import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.TransactionPolicy;

/// When a call without a result is tried again: after the pause of the [TransactionPolicy], then
/// after twice as long each time, until it is given up.
///
/// Pauses differ by up to a tenth from transaction to transaction, so that a service that comes
/// back does not meet all of them at once. What differs is a hash and no chance: members agree.
final class BranchRetryBackoff {

    private BranchRetryBackoff() {}

    /// The leg after a call without a result.
    ///
    /// @param number the transaction's
    /// @param isOngoing whether the branch is at work, so that pauses need not grow
    static BranchLeg scheduleRetry(
            BranchLeg leg, TransactionPolicy policy, long number, boolean isOngoing, CallResult result, long nowMs) {
        if (nowMs - leg.firstAttemptMs() >= policy.parkAfterMs()) {
            return leg.parked(nowMs, result.problem());
        }
        long backoffMs =
                isOngoing || leg.backoffMs() == 0
                        ? policy.retryMs()
                        : Math.min(
                                2 * leg.backoffMs(),
                                Math.max(policy.retryMs(), policy.maxRetryMs()));
        return leg.paused(backoffMs, nowMs + withJitter(backoffMs, number, leg.attempts()), result.problem());
    }

    private static long withJitter(long backoffMs, long number, int attempts) {
        long hash = (number * 31 + attempts) * 0x9E3779B97F4A7C15L >>> 44;
        // 0.9 to 1.1 of it.
        return Math.max(1, backoffMs * 9 / 10 + (backoffMs / 5 * hash >> 20));
    }
}
