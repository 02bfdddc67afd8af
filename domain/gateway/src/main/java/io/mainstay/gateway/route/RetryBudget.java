package io.mainstay.gateway.route;

import java.util.concurrent.atomic.AtomicLong;

/// How many requests may be sent once more: a share of those that came, and a few at once. So retries cannot double the load of a service that is too slow already.
/// Thread-safe.
public final class RetryBudget {

    private static final long RETRY_COST = 100;

    /// Ten at once, after a quiet time.
    private static final long MAX_CREDIT = 10 * RETRY_COST;

    private final AtomicLong credit = new AtomicLong(MAX_CREDIT);

    /// A request has come.
    ///
    /// @param percent of all requests that may be sent again
    public void deposit(int percent) {
        if (credit.get() < MAX_CREDIT) {
            credit.addAndGet(percent);
        }
    }

    /// Whether one may be sent again; then it counts.
    public boolean tryWithdraw() {
        return credit.getAndUpdate(balance -> balance < RETRY_COST ? balance : balance - RETRY_COST) >= RETRY_COST;
    }
}
