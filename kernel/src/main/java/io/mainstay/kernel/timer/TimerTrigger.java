package io.mainstay.kernel.timer;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Proposes a command to fire due timers while this node leads the raft group. A state machine
/// learns the time only from its commands, so the leader must supply one.
///
/// At most one command is pending. After this node becomes leader, and after a process pause,
/// nothing is proposed until `grace` has elapsed, because clients could not report in meanwhile.
///
/// Owns no thread: call [#tick] about every 100 ms, from a single thread.
public final class TimerTrigger implements RaftGroup.LeadershipListener {

    /// A longer gap between two ticks counts as a process pause.
    private static final long MAX_TICK_GAP_NANOS = Duration.ofSeconds(1).toNanos();

    private final RaftGroup group;
    private final Clock clock;
    private final long graceNanos;
    private final LongSupplier nextDueMs;
    private final Consumer<Runnable> fire;
    private final AtomicBoolean pending = new AtomicBoolean();
    private volatile boolean leading;

    /// Written by the [#tick] thread, except for the first value after a leadership change.
    private volatile long graceStartNanos;

    private long lastTick;

    /// The next due time, and the [RaftGroup#revision] for which it holds.
    private record Forecast(long revision, long dueMs) {}

    private volatile Forecast forecast = new Forecast(-1, 0);

    /// @param grace zero if no client has a deadline to meet, as with delayed messages
    /// @param nextDueMs called on the group's apply thread; see [Timers#nextDueMs]
    /// @param fire proposes the command that fires the timers due at its time, and runs the given
    ///     callback once the proposal completes, whatever its outcome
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
        if (leading
                && now - graceStartNanos >= graceNanos
                && mayBeDue()
                && pending.compareAndSet(false, true)) {
            group.execute(this::fireIfDue, this::onCompleted);
        }
    }

    private boolean mayBeDue() {
        Forecast known = forecast;
        return known.revision < 0
                || known.revision != group.revision()
                || (known.dueMs != Long.MAX_VALUE && known.dueMs <= group.timeMs());
    }

    private void fireIfDue() {
        forecast = new Forecast(group.revision(), nextDueMs.getAsLong());
        if (leading && forecast.dueMs <= group.timeMs()) {
            fire.accept(this::onCompleted);
        } else {
            onCompleted();
        }
    }

    private void onCompleted() {
        pending.set(false);
    }
}
