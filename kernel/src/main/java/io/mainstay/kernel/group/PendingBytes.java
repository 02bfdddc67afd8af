package io.mainstay.kernel.group;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// Bytes of commands that wait or are under way, and who waits until they are fewer. Thread-safe.
///
/// From half of the most on there is no room for anybody who asks, until it is a quarter again: so those who waited come before those who did not.
final class PendingBytes {

    private final long most;
    private final AtomicLong bytes = new AtomicLong();

    /// In the order in which they asked. Guarded by itself.
    private final Set<Runnable> held = new LinkedHashSet<>();

    private volatile boolean crowded;

    PendingBytes(long most) {
        this.most = most;
    }

    long most() {
        return most;
    }

    /// False if that would be more than the most.
    boolean take(int more) {
        if (bytes.addAndGet(more) <= most) {
            return true;
        }
        giveBack(more);
        return false;
    }

    void giveBack(int fewer) {
        if (bytes.addAndGet(-fewer) <= most / 4 && crowded) {
            release();
        }
    }

    /// See [CommandBatcher#hasRoom].
    boolean hasRoom(Runnable later) {
        if (!crowded && bytes.get() <= most / 2) {
            return true;
        }
        synchronized (held) {
            // Before the look: who gives bytes back after it finds that somebody waits.
            crowded = true;
            if (bytes.get() > most / 4) {
                held.add(later);
                return false;
            }
        }
        release();
        return true;
    }

    private void release() {
        List<Runnable> due;
        synchronized (held) {
            crowded = false;
            due = List.copyOf(held);
            held.clear();
        }
        due.forEach(Runnable::run);
    }
}
