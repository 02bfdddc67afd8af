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
final class CommitPace implements GroupCommit {

    /// With so many a commit is a small part of what they cost.
    private static final int ENOUGH_COMMANDS = 64;

    private static final int ENOUGH_BYTES = 512 << 10;

    /// After so long without a commit nothing is known of who writes.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// After so many commits that had what they waited for, one that has not says nothing.
    private static final int STEADY_COMMITS = 8;

    private final Clock clock;
    private final Runnable wakeDriver;

    // All below is guarded by this object.
    private long mostNanos = RaftGroups.USUAL_COMMIT_DELAY.toNanos();
    private List<Runnable> joined = new ArrayList<>();
    private int commands;
    private long bytes;
    private int wanted;

    /// When the first of those joined who wait.
    private long firstAt;

    private long lastCommitAt;

    /// Commits in a row that had what they waited for, up to [#STEADY_COMMITS].
    private int steady;

    /// Clients were answered since the driver asked last.
    private boolean answered;

    /// See [#untilExpected]; in the past if the driver does not come by itself.
    private long expectedAt;

    private boolean closed;

    CommitPace(Clock clock, Runnable wakeDriver) {
        this.clock = clock;
        this.wakeDriver = wakeDriver;
        this.lastCommitAt = clock.nanoTime();
        this.expectedAt = lastCommitAt;
    }

    /// @param most that a command waits for others; zero: none does
    synchronized void delay(Duration most) {
        mostNanos = most.toNanos();
    }

    @Override
    public void join(int more, int moreBytes, Runnable propose) {
        boolean taken;
        boolean wakes = false;
        synchronized (this) {
            taken = !closed;
            if (taken) {
                boolean first = joined.isEmpty();
                if (first) {
                    firstAt = clock.nanoTime();
                    wanted = firstAt - lastCommitAt > PAUSE_NANOS ? 0 : wanted;
                }
                joined.add(propose);
                wakes = becomesEnough(more, moreBytes) || first && expectedAt - firstAt <= 0;
            }
        }
        if (!taken) {
            propose.run();
        } else if (wakes) {
            wakeDriver.run();
        }
    }

    @Override
    public void grew(int more, int moreBytes) {
        boolean wakes;
        synchronized (this) {
            wakes = !joined.isEmpty() && becomesEnough(more, moreBytes);
        }
        if (wakes) {
            wakeDriver.run();
        }
    }

    @Override
    public synchronized void answered() {
        answered = true;
    }

    private boolean becomesEnough(int more, int moreBytes) {
        boolean before = isEnough();
        commands += more;
        bytes += moreBytes;
        return !before && isEnough();
    }

    private boolean isEnough() {
        return commands >= wanted || bytes >= ENOUGH_BYTES;
    }

    /// Nanoseconds until [#commit] has something to do: 0 or less if it has, `Long.MAX_VALUE` if nothing waits.
    synchronized long untilDue() {
        if (joined.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return isEnough() ? 0 : firstAt + mostNanos - clock.nanoTime();
    }

    /// As [#untilDue], for a driver that is certain to have a turn by then. After a crowd was answered that is soon, so the first who comes back need not wake it
    /// just to have it keep the time.
    synchronized long untilExpected() {
        long now = clock.nanoTime();
        if (answered && wanted > 1) {
            expectedAt = now + mostNanos;
        }
        answered = false;
        return joined.isEmpty() && expectedAt - now > 0 ? expectedAt - now : untilDue();
    }

    /// Has what waits proposed, if it is due; returns whether it was. The driver, before its engines have their turn.
    boolean commit() {
        List<Runnable> due;
        synchronized (this) {
            if (untilDue() > 0) {
                return false;
            }
            learn();
            due = take();
        }
        due.forEach(Runnable::run);
        return true;
    }

    private void learn() {
        lastCommitAt = clock.nanoTime();
        expectedAt = lastCommitAt;
        if (!isEnough()) {
            wanted = steady == STEADY_COMMITS ? wanted : Math.max(wanted / 2, commands * 3 / 4);
            steady = 0;
            return;
        }
        steady = Math.min(steady + 1, STEADY_COMMITS);
        if (commands * 7 / 8 > wanted) {
            wanted = Math.min(wanted + 1, ENOUGH_COMMANDS);
        } else if (commands == 1) {
            wanted = 0;
        }
    }

    private List<Runnable> take() {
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
            due = take();
        }
        due.forEach(Runnable::run);
    }
}
