package io.mainstay.client.call;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// This process's bulkhead, circuit breaker and retry budget for one service. Thread-safe; never
/// blocks.
final class CircuitBreakerBulkhead {

    /// Max concurrent calls when each call has its own thread and the policy sets no limit.
    static final int MAX_THREADS = 256;

    private static final int CREDITS_PER_RETRY = 100;
    private static final int MAX_CREDIT = 10 * CREDITS_PER_RETRY;

    private final boolean threadPerCall;
    private int running;
    private int credit = MAX_CREDIT;

    /// Calls waiting for a permit, in FIFO order. Some may have been cancelled or timed out.
    private final Deque<Waiter> waiting = new ArrayDeque<>();

    private final BitSet failures = new BitSet();
    private int calls;
    private int nextSlot;
    private long openUntilNanos;
    private boolean open;
    private boolean trialInFlight;

    private record Waiter(CompletableFuture<GuardedCall> permit, Supplier<GuardedCall> call) {}

    /// @param threadPerCall whether each call runs on its own thread
    CircuitBreakerBulkhead(boolean threadPerCall) {
        this.threadPerCall = threadPerCall;
    }

    /// @return 0 for unlimited
    private int maxConcurrentCalls(CallPolicy policy) {
        return policy.mostRunning() == 0 && threadPerCall ? MAX_THREADS : policy.mostRunning();
    }

    /// Acquires a permit for `call`, immediately or when one is released.
    synchronized CompletableFuture<GuardedCall> acquire(
            String service, CallPolicy policy, Supplier<GuardedCall> call) {
        credit = Math.min(MAX_CREDIT, credit + policy.retryPercent());
        int max = maxConcurrentCalls(policy);
        if (max == 0 || running < max) {
            running++;
            return CompletableFuture.completedFuture(call.get());
        }
        waiting.removeIf(waiter -> waiter.permit.isDone());
        CallRefusedException full =
                new CallRefusedException(
                        "Bulkhead full: %d calls to %s are in flight, and no permit was available within %d ms"
                                .formatted(max, service, policy.waitMs()));
        if (waiting.size() >= policy.mostWaiting()) {
            return CompletableFuture.failedFuture(full);
        }
        CompletableFuture<GuardedCall> permit = new CompletableFuture<>();
        waiting.add(new Waiter(permit, call));
        CompletableFuture.delayedExecutor(policy.waitMs(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> permit.completeExceptionally(full));
        return permit;
    }

    /// Releases a permit to the next waiter. The waiter's continuation runs outside the lock.
    void release(CallPolicy policy) {
        synchronized (this) {
            running--;
        }
        Waiter waiter = pollWaiter(policy);
        while (waiter != null) {
            if (!waiter.permit.complete(waiter.call.get())) {
                synchronized (this) {
                    running--;
                }
            }
            waiter = pollWaiter(policy);
        }
    }

    private synchronized @Nullable Waiter pollWaiter(CallPolicy policy) {
        int max = maxConcurrentCalls(policy);
        Waiter waiter = max == 0 || running < max ? waiting.poll() : null;
        running += waiter == null ? 0 : 1;
        return waiter;
    }

    /// Charges one retry to the budget. Returns false if the budget is exhausted.
    synchronized boolean tryConsumeRetryBudget(CallPolicy policy) {
        if (policy.retryPercent() == 0) {
            return true;
        }
        boolean enough = credit >= CREDITS_PER_RETRY;
        credit -= enough ? CREDITS_PER_RETRY : 0;
        return enough;
    }

    /// Admits an attempt unless the circuit is open. After the open period, admits one trial call
    /// (half-open).
    ///
    /// @return whether this attempt is the trial call
    synchronized boolean admitAttempt(String service, CallPolicy policy)
            throws CallRefusedException {
        if (policy.window() == 0 || !open) {
            return false;
        }
        if (trialInFlight || openUntilNanos - System.nanoTime() > 0) {
            throw new CallRefusedException(
                    service
                            + " was not called: its circuit breaker is open after too many failures");
        }
        trialInFlight = true;
        return true;
    }

    /// Allows another trial call, because the outcome of the current one is unknown.
    synchronized void cancelTrial() {
        trialInFlight = false;
    }

    /// @param trial whether [#admitAttempt] admitted this attempt as the trial call
    synchronized void recordOutcome(CallPolicy policy, boolean success, boolean trial) {
        int window = policy.window();
        trialInFlight &= !trial;
        if (window == 0) {
            open = false;
            return;
        }
        if (open) {
            if (trial) {
                transition(!success, policy);
            }
            return;
        }
        nextSlot = nextSlot >= window ? 0 : nextSlot;
        failures.set(nextSlot, !success);
        nextSlot = (nextSlot + 1) % window;
        calls = Math.min(calls + 1, window);
        if (calls >= Math.max(1, policy.least())
                && failures.cardinality() * 100L >= (long) calls * policy.failurePercent()) {
            transition(true, policy);
        }
    }

    private void transition(boolean opens, CallPolicy policy) {
        open = opens;
        openUntilNanos = System.nanoTime() + policy.openMs() * 1_000_000;
        failures.clear();
        calls = 0;
        nextSlot = 0;
    }
}
