package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// Locks, semaphores, elections, memberships and counters that the node keeps itself: one command for each step, and a token with each grant. Their holders are sessions
/// of [Coordination]. Thread-safe; no call blocks. Consumers are called once, on any thread.
public interface DistributedLocks {

    /// Takes permits, at once or after waiting in line.
    ///
    /// @param waitMs how long; 0: not at all. Then [LockOutcome.Busy]
    void acquire(LockRequest request, long waitMs, Consumer<LockOutcome> done);

    /// Gives permits back, or waits no longer.
    void release(long session, String name, String holder, Consumer<LockOutcome> done);

    /// `null`: nobody has it or wants it.
    @Nullable LockView lock(String name);

    Collection<LockView> locks();

    /// Waits until a lock is as wanted, `null` being one that nobody has or wants.
    ///
    /// @param done gets the lock as it is then, or after `waitMs`
    void await(
            String name,
            Predicate<@Nullable LockView> condition,
            long waitMs,
            Consumer<@Nullable LockView> done);

    /// Adds to a counter and tells its new value; `null` if it cannot be done now. A counter that nobody used is 0, and one that is 0 again takes no room.
    void addToCounter(String counter, long delta, Consumer<@Nullable Long> done);

    /// As [#addToCounter], unless that would leave the counter below `min`: who sells what there is
    /// takes it so, and never more.
    ///
    /// @param done gets the new value; empty: there is too little; `null`: it cannot be done now
    void addToCounterWithFloor(String counter, long delta, long min, Consumer<@Nullable OptionalLong> done);

    long counter(String name);

    /// Those that are not 0.
    Map<String, Long> counters();

    /// As [#await] for locks.
    void awaitCounter(
            String name, LongPredicate condition, long waitMs, Consumer<@Nullable Long> done);
}
