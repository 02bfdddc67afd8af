package io.mainstay.common.backup;

import java.util.ArrayList;
import java.util.List;

/// Keeps a backup from cutting through a commit that writes to several raft groups, and that nothing
/// would complete after a restore. The backup holds new commits briefly, and waits for the running
/// ones. One per node; thread-safe.
public final class CommitGate {
    // Guarded by this object.
    private final List<Runnable> waiting = new ArrayList<>();
    private final List<Runnable> drainListeners = new ArrayList<>();
    private int running;
    private int holds;

    /// Begins a commit, which must end with [#leave].
    ///
    /// @param retry if the result is false, runs on any thread when the caller should try again
    public synchronized boolean tryEnter(Runnable retry) {
        if (holds > 0) {
            waiting.add(retry);
            return false;
        }
        running++;
        return true;
    }

    public void leave() {
        List<Runnable> due;
        synchronized (this) {
            due = --running == 0 ? take(drainListeners) : List.of();
        }
        due.forEach(Runnable::run);
    }

    /// Holds new commits until [#release].
    ///
    /// @param drained runs when no commit is running; perhaps never, if the hold ends earlier
    public void hold(Runnable drained) {
        synchronized (this) {
            holds++;
            if (running > 0) {
                drainListeners.add(drained);
                return;
            }
        }
        drained.run();
    }

    public void release() {
        List<Runnable> due = List.of();
        synchronized (this) {
            if (--holds == 0) {
                drainListeners.clear();
                due = take(waiting);
            }
        }
        due.forEach(Runnable::run);
    }

    private static List<Runnable> take(List<Runnable> tasks) {
        List<Runnable> taken = List.copyOf(tasks);
        tasks.clear();
        return taken;
    }
}
