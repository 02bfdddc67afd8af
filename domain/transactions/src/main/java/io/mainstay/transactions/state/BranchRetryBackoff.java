package io.mainstay.transactions.state;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.TransactionPolicy;

/// Schedules the retry of a branch call without a result. The backoff starts at the value in the
/// [TransactionPolicy] and doubles each time, until the call is parked: automatic retries stop, and
/// only an operator can retry it.
///
/// A jitter of up to 10 % keeps a recovering service from receiving all retries at once. The jitter
/// comes from a hash, so all replicas compute the same value.
final class BranchRetryBackoff {

    private BranchRetryBackoff() {}

    /// Returns the leg's state after a call without a result.
    ///
    /// @param number the transaction's number
    /// @param isOngoing whether the branch reported that it is still working, so that the backoff
    ///     does not grow
    static BranchLeg scheduleRetry(
            BranchLeg leg,
            TransactionPolicy policy,
            long number,
            boolean isOngoing,
            CallResult result,
            long nowMs) {
        if (nowMs - leg.firstAttemptMs() >= policy.parkAfterMs()) {
            return leg.parked(nowMs, result.problem());
        }
        long backoffMs =
                isOngoing || leg.backoffMs() == 0
                        ? policy.retryMs()
                        : Math.min(
                                2 * leg.backoffMs(),
                                Math.max(policy.retryMs(), policy.maxRetryMs()));
        return leg.paused(
                backoffMs, nowMs + withJitter(backoffMs, number, leg.attempts()), result.problem());
    }

    private static long withJitter(long backoffMs, long number, int attempts) {
        long hash = (number * 31 + attempts) * 0x9E3779B97F4A7C15L >>> 44;
        // Between 0.9 and 1.1 times the backoff.
        return Math.max(1, backoffMs * 9 / 10 + (backoffMs / 5 * hash >> 20));
    }
}
