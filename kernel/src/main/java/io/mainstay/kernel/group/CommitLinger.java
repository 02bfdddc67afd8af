package io.mainstay.kernel.group;

import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Lets commands wait for others while many clients write.
///
/// A commit costs as much processor time as some twenty small commands, and a quick disk is done before a third client has asked. So the pace learns how many commands
/// a commit can have, and waits until they are there:
///
/// | a commit | the next one waits for |
/// |---|---|
/// | had a seventh more commands than it waited for | one more |
/// | waited for its whole time in vain, after eight that did not | as many: somebody was held up |
/// | waited in vain otherwise | half as many |
/// | came after a pause | nobody |
///
/// One or two commands at a time never make it wait, nor does a single burst. It never waits for more than seven eighths of what a commit has had, so some clients are at work while the
/// others are served. Linux' ext4 and MariaDB gather their commits for the same reason.
final class CommitLinger implements GroupCommit {

    /// With so many a commit is a small part of what they cost.
    private static final int MAX_TARGET_COMMANDS = 64;

    private static final int TARGET_BYTES = 512 << 10;

    /// After so long without a commit nothing is known of who writes.
    private static final long IDLE_RESET_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// After so many commits that had what they waited for, one that has not says nothing.
    private static final int STEADY_COMMITS = 8;

    private final Clock clock;
    private final Runnable wakeDriver;

    // All below is guarded by this object.
    private long maxDelayNanos = RaftGroups.DEFAULT_COMMIT_DELAY.toNanos();
    private List<Runnable> joined = new ArrayList<>();
    private int commands;
    private long bytes;
    private int target;

    /// When the first of those joined who wait.
    private long firstAt;

    private long lastCommitAt;

    /// Commits in a row that had what they waited for, up to [#STEADY_COMMITS].
    private int steady;

    /// Clients were answered since the driver asked last.
    private boolean repliesSent;

    /// See [#nanosUntilExpected]; in the past if the driver does not come by itself.
    private long expectedAt;

    private boolean closed;

    CommitLinger(Clock clock, Runnable wakeDriver) {
        this.clock = clock;
        this.wakeDriver = wakeDriver;
        this.lastCommitAt = clock.nanoTime();
        this.expectedAt = lastCommitAt;
    }

    /// @param maxDelay that a command waits for others; zero: none does
    synchronized void setMaxDelay(Duration maxDelay) {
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

    /// Nanoseconds until [#commitIfDue] has something to do: 0 or less if it has, `Long.MAX_VALUE`
    /// if nothing waits.
    synchronized long nanosUntilDue() {
        if (joined.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return isTargetReached() ? 0 : firstAt + maxDelayNanos - clock.nanoTime();
    }

    /// As [#nanosUntilDue], for a driver that is certain to have a turn by then. After a crowd was
    /// answered that is soon, so the first who comes back need not wake it just to have it keep the
    /// time.
    synchronized long nanosUntilExpected() {
        long now = clock.nanoTime();
        if (repliesSent && target > 1) {
            expectedAt = now + maxDelayNanos;
        }
        repliesSent = false;
        return joined.isEmpty() && expectedAt - now > 0 ? expectedAt - now : nanosUntilDue();
    }

    /// Has what waits proposed, if it is due; returns whether it was. The driver, before its engines have their turn.
    boolean commitIfDue() {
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

    /// The driver has no more turns: everything is proposed at once, and so refused.
    void close() {
        List<Runnable> due;
        synchronized (this) {
            closed = true;
            due = takeJoined();
        }
        due.forEach(Runnable::run);
    }
}
