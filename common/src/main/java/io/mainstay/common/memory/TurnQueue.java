package io.mainstay.common.memory;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;

/// Gives the turn to one of its members at a time. It alternates between the oldest, so that none
/// starves, and the newest, so that a client does not wait behind a crowd that has stalled.
/// Thread-safe.
public final class TurnQueue {

    // Guarded by this.
    private final LinkedHashSet<Runnable> waiting = new LinkedHashSet<>();
    private @Nullable Runnable holder;
    private boolean isNewestNext;

    /// @param member runs on any thread when it gets the turn later
    /// @return whether it has the turn at once
    public synchronized boolean join(Runnable member) {
        if (holder == null) {
            holder = member;
            return true;
        }
        waiting.add(member);
        return false;
    }

    public synchronized boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /// Releases the turn, or the wait for it.
    public void leave(Runnable member) {
        Runnable next = null;
        synchronized (this) {
            if (!waiting.remove(member) && member.equals(holder)) {
                if (!waiting.isEmpty()) {
                    next = isNewestNext ? waiting.removeLast() : waiting.removeFirst();
                    isNewestNext = !isNewestNext;
                }
                holder = next;
            }
        }
        if (next != null) {
            next.run();
        }
    }
}
