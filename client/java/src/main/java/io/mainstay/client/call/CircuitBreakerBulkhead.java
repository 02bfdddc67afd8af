package io.mainstay.client.call;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// What this process knows of one service: calls under way, the last outcomes, and how many may be sent again. Thread-safe; never blocks.
final class CircuitBreakerBulkhead {

    /// Calls at once to a service whose policy says no number, where each has a thread.
    static final int MAX_THREADS = 256;

    private static final int CREDITS_PER_RETRY = 100;
    private static final int MAX_CREDIT = 10 * CREDITS_PER_RETRY;

    private final boolean threadPerCall;
    private int running;
    private int credit = MAX_CREDIT;

    /// Who waits for a place, in their order; some may have given up.
    private final Deque<Waiter> waiting = new ArrayDeque<>();

    private final BitSet failures = new BitSet();
    private int calls;
    private int nextSlot;
    private long openUntilNanos;
    private boolean open;
    private boolean trialInFlight;

    private record Waiter(CompletableFuture<GuardedCall> permit, Supplier<GuardedCall> call) {}

    /// @param threadPerCall whether each call has one of its own
    CircuitBreakerBulkhead(boolean threadPerCall) {
        this.threadPerCall = threadPerCall;
    }

    /// @return 0: any number
    private int maxConcurrentCalls(CallPolicy policy) {
        return policy.mostRunning() == 0 && threadPerCall ? MAX_THREADS : policy.mostRunning();
    }

    /// A place for `call`, at once or when one is free.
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

    /// The place is for the next one. What that does with it is done outside of the lock.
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

    /// Whether another attempt is within the budget; then it counts.
    synchronized boolean tryConsumeRetryBudget(CallPolicy policy) {
        if (policy.retryPercent() == 0) {
            return true;
        }
        boolean enough = credit >= CREDITS_PER_RETRY;
        credit -= enough ? CREDITS_PER_RETRY : 0;
        return enough;
    }

    /// Lets an attempt through unless the circuit is open. Once its time is over one call tries.
    ///
    /// @return whether this is the one
    synchronized boolean admitAttempt(String service, CallPolicy policy) throws CallRefusedException {
        if (policy.window() == 0 || !open) {
            return false;
        }
        if (trialInFlight || openUntilNanos - System.nanoTime() > 0) {
            throw new CallRefusedException(
                    service + " was not called: its circuit breaker is open after too many failures");
        }
        trialInFlight = true;
        return true;
    }

    /// Nobody knows what came of the one that tried.
    synchronized void cancelTrial() {
        trialInFlight = false;
    }

    /// @param trial whether it is the one that [#admitAttempt] let through an open circuit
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
