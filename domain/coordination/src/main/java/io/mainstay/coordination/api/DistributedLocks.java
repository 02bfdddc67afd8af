package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// Server-side locks, semaphores, leader elections, group memberships and counters. Each step is
/// one command, and each grant has a fencing token. Holders are sessions of [Coordination].
///
/// Thread-safe; no call blocks. Each callback runs once, on an arbitrary thread.
public interface DistributedLocks {

    /// Acquires permits, immediately or after waiting in the lock's queue.
    ///
    /// @param waitMs the max wait, or 0 not to wait; on timeout the result is [LockOutcome.Busy]
    void acquire(LockRequest request, long waitMs, Consumer<LockOutcome> done);

    /// Releases permits, or cancels a wait.
    void release(long session, String name, String holder, Consumer<LockOutcome> done);

    /// Returns the lock, or `null` if it has no holders or waiters.
    @Nullable LockView lock(String name);

    Collection<LockView> locks();

    /// Waits until a lock meets a condition. The condition receives `null` for a lock without
    /// holders or waiters.
    ///
    /// @param done receives the lock's state when the condition is met, or after `waitMs`
    void await(
            String name,
            Predicate<@Nullable LockView> condition,
            long waitMs,
            Consumer<@Nullable LockView> done);

    /// Adds to a counter and reports the new value, or `null` if the counter cannot be changed now.
    /// An unused counter is 0, and a counter at 0 takes no memory.
    void addToCounter(String counter, long delta, Consumer<@Nullable Long> done);

    /// Like [#addToCounter], unless the result would be below `min`. Use it to decrement stock
    /// without overselling.
    ///
    /// @param done receives the new value; empty if it would be below `min`; `null` if the counter
    ///     cannot be changed now
    void addToCounterWithFloor(
            String counter, long delta, long min, Consumer<@Nullable OptionalLong> done);

    long counter(String name);

    /// Returns all non-zero counters.
    Map<String, Long> counters();

    /// Like [#await], for a counter.
    void awaitCounter(
            String name, LongPredicate condition, long waitMs, Consumer<@Nullable Long> done);

    /// Returns why there is no memory for a new counter, or `null` if there is.
    @Nullable String describeCounterExcess(String name);
}
