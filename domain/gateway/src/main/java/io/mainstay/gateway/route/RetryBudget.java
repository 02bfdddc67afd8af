package io.mainstay.gateway.route;

import java.util.concurrent.atomic.AtomicLong;

/// Limits retries to a percentage of the incoming requests plus a small burst, so that retries
/// cannot double the load on a service that is already too slow. Thread-safe.
public final class RetryBudget {

    private static final long RETRY_COST = 100;

    /// Allows a burst of ten retries after a period without any.
    private static final long MAX_CREDIT = 10 * RETRY_COST;

    private final AtomicLong credit = new AtomicLong(MAX_CREDIT);

    /// Adds credit for one incoming request.
    ///
    /// @param percent the percentage of requests that may be retried
    public void deposit(int percent) {
        if (credit.get() < MAX_CREDIT) {
            credit.addAndGet(percent);
        }
    }

    /// Returns whether a retry is allowed, and if so charges it to the budget.
    public boolean tryWithdraw() {
        return credit.getAndUpdate(balance -> balance < RETRY_COST ? balance : balance - RETRY_COST)
                >= RETRY_COST;
    }
}
