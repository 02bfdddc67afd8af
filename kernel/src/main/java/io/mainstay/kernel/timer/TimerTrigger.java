package io.mainstay.kernel.timer;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Asks the log of a raft group to fire what is due, while this node leads it: a machine knows only the time of its commands, so somebody has to bring one.
///
/// One command is under way at a time. After this node has begun to lead, and after it has slept, nothing is asked for until `grace` is over: whoever should have
/// said something meanwhile could not. Owns no thread: call [#tick] every 100 ms or so, from one.
public final class TimerTrigger implements RaftGroup.LeadershipListener {

    /// Between two ticks; a longer pause is a sleep.
    private static final long MAX_TICK_GAP_NANOS = Duration.ofSeconds(1).toNanos();

    private final RaftGroup group;
    private final Clock clock;
    private final long graceNanos;
    private final LongSupplier nextDueMs;
    private final Consumer<Runnable> fire;
    private final AtomicBoolean pending = new AtomicBoolean();
    private volatile boolean leading;

    /// Of [#tick]'s thread, but for the first value after a change of leadership.
    private volatile long graceStartNanos;

    private long lastTick;

    /// @param grace zero where nobody has to say anything in time, as for messages that wait
    /// @param nextDueMs asked on the group's apply thread, as [Timers#nextDueMs]
    /// @param fire proposes the command that fires what is due at its time, and runs what it is given when that is answered, however it went
    public TimerTrigger(
            RaftGroup group,
            Clock clock,
            Duration grace,
            LongSupplier nextDueMs,
            Consumer<Runnable> fire) {
        this.group = group;
        this.clock = clock;
        this.graceNanos = grace.toNanos();
        this.nextDueMs = nextDueMs;
        this.fire = fire;
        this.lastTick = clock.nanoTime();
        group.addListener(this);
    }

    @Override
    public void onLeadershipGained(int term) {
        graceStartNanos = clock.nanoTime();
        leading = true;
    }

    @Override
    public void onLeadershipLost(int term) {
        leading = false;
    }

    public void tick() {
        long now = clock.nanoTime();
        if (now - lastTick > MAX_TICK_GAP_NANOS) {
            graceStartNanos = now;
        }
        lastTick = now;
        if (leading && now - graceStartNanos >= graceNanos && pending.compareAndSet(false, true)) {
            group.execute(this::fireIfDue, this::onCompleted);
        }
    }

    private void fireIfDue() {
        if (leading && nextDueMs.getAsLong() <= group.timeMs()) {
            fire.accept(this::onCompleted);
        } else {
            onCompleted();
        }
    }

    private void onCompleted() {
        pending.set(false);
    }
}
