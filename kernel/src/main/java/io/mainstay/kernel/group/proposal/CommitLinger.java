package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.GroupCommit;
import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Delays a group commit to collect more commands while many clients write, like Kafka's
/// `linger.ms` but adaptive.
///
/// A commit costs as much CPU time as about twenty small commands, and a fast disk finishes a sync
/// before a third client has sent its command. So this class learns a target number of commands per
/// commit, and lingers until the target is reached:
///
/// | last commit | next target |
/// |---|---|
/// | exceeded the target by a seventh | one more |
/// | timed out, after eight that did not | unchanged: a client probably stalled |
/// | timed out otherwise | halved |
/// | followed an idle period | zero |
///
/// One or two concurrent commands never cause a delay, nor does a single burst. The target never
/// exceeds seven eighths of an observed commit, so some clients keep working while the others are
/// served. Linux's ext4 and MariaDB batch their commits for the same reason.
public final class CommitLinger implements GroupCommit {

    /// See [#setMaxDelay].
    public static final Duration DEFAULT_MAX_DELAY = Duration.ofMillis(1);

    /// Max target. At this size the commit is a small part of the commands' total cost.
    private static final int MAX_TARGET_COMMANDS = 64;

    private static final int TARGET_BYTES = 512 << 10;

    /// Idle time after which the target is reset, because the load is unknown again.
    private static final long IDLE_RESET_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// Number of consecutive commits that must reach the target before a single timeout is ignored.
    private static final int STEADY_COMMITS = 8;

    private final Clock clock;
    private final Runnable wakeDriver;

    // All fields below are guarded by `this`.
    private long maxDelayNanos = DEFAULT_MAX_DELAY.toNanos();
    private List<Runnable> joined = new ArrayList<>();
    private int commands;
    private long bytes;
    private int target;

    /// The time at which the oldest waiting proposer joined.
    private long firstAt;

    private long lastCommitAt;

    /// Consecutive commits that reached the target, up to [#STEADY_COMMITS].
    private int steady;

    /// Whether clients got replies since the last call of [#nanosUntilExpected].
    private boolean repliesSent;

    /// See [#nanosUntilExpected]; in the past if the driver has no wake-up scheduled.
    private long expectedAt;

    private boolean closed;

    public CommitLinger(Clock clock, Runnable wakeDriver) {
        this.clock = clock;
        this.wakeDriver = wakeDriver;
        this.lastCommitAt = clock.nanoTime();
        this.expectedAt = lastCommitAt;
    }

    /// @param maxDelay max time that a command lingers; zero disables lingering
    public synchronized void setMaxDelay(Duration maxDelay) {
        maxDelayNanos = maxDelay.toNanos();
    }

    @Override
    public void join(int more, int moreBytes, Runnable propose) {
        boolean accepted;
        boolean wakes = false;
        synchronized (this) {
            accepted = !closed;
            if (accepted) {
                boolean first = joined.isEmpty();
                if (first) {
                    firstAt = clock.nanoTime();
                    target = firstAt - lastCommitAt > IDLE_RESET_NANOS ? 0 : target;
                }
                joined.add(propose);
                wakes = addAndReachTarget(more, moreBytes) || first && expectedAt - firstAt <= 0;
            }
        }
        if (!accepted) {
            propose.run();
        } else if (wakes) {
            wakeDriver.run();
        }
    }

    @Override
    public void onMoreCommands(int more, int moreBytes) {
        boolean wakes;
        synchronized (this) {
            wakes = !joined.isEmpty() && addAndReachTarget(more, moreBytes);
        }
        if (wakes) {
            wakeDriver.run();
        }
    }

    @Override
    public synchronized void onRepliesSent() {
        repliesSent = true;
    }

    private boolean addAndReachTarget(int more, int moreBytes) {
        boolean before = isTargetReached();
        commands += more;
        bytes += moreBytes;
        return !before && isTargetReached();
    }

    private boolean isTargetReached() {
        return commands >= target || bytes >= TARGET_BYTES;
    }

    /// Returns the nanoseconds until a commit is due: 0 or less if it is due now, `Long.MAX_VALUE`
    /// if no command waits.
    public synchronized long nanosUntilDue() {
        if (joined.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return isTargetReached() ? 0 : firstAt + maxDelayNanos - clock.nanoTime();
    }

    /// Like [#nanosUntilDue], for a driver that promises to run by then. Right after replies to
    /// many clients, this schedules an early wake-up. The first client to send its next command
    /// then need not wake the driver just to start the timer.
    public synchronized long nanosUntilExpected() {
        long now = clock.nanoTime();
        if (repliesSent && target > 1) {
            expectedAt = now + maxDelayNanos;
        }
        repliesSent = false;
        return joined.isEmpty() && expectedAt - now > 0 ? expectedAt - now : nanosUntilDue();
    }

    /// Proposes the waiting commands if a commit is due, and returns whether it was. The driver
    /// calls this before it polls the engines.
    public boolean commitIfDue() {
        List<Runnable> due;
        synchronized (this) {
            if (nanosUntilDue() > 0) {
                return false;
            }
            adjustTarget();
            due = takeJoined();
        }
        due.forEach(Runnable::run);
        return true;
    }

    private void adjustTarget() {
        lastCommitAt = clock.nanoTime();
        expectedAt = lastCommitAt;
        if (!isTargetReached()) {
            target = steady == STEADY_COMMITS ? target : Math.max(target / 2, commands * 3 / 4);
            steady = 0;
            return;
        }
        steady = Math.min(steady + 1, STEADY_COMMITS);
        if (commands * 7 / 8 > target) {
            target = Math.min(target + 1, MAX_TARGET_COMMANDS);
        } else if (commands == 1) {
            target = 0;
        }
    }

    private List<Runnable> takeJoined() {
        List<Runnable> due = joined;
        joined = new ArrayList<>();
        commands = 0;
        bytes = 0;
        return due;
    }

    /// Stops lingering because the driver has stopped. All commands are proposed immediately, and
    /// are therefore rejected.
    public void close() {
        List<Runnable> due;
        synchronized (this) {
            closed = true;
            due = takeJoined();
        }
        due.forEach(Runnable::run);
    }
}
