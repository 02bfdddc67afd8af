package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.journal.Journal;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/// Pins the files of a running node, so that backups can copy them. While they are
/// pinned, no snapshot starts, so every file that a snapshot refers to remains valid. The journal
/// deletes no segment either, and the sealed segments do not change.
///
/// A snapshot that was already in progress may still complete, with all its files, and replace the
/// previous one.
final class BackupFilePin {

    private final Journal journal;
    private final SegmentStores segments;
    private final List<RaftScheduler> schedulers;

    /// The activity that has exclusive use of the files, or null.
    private final AtomicReference<@Nullable String> owner = new AtomicReference<>();

    private volatile boolean pinned;

    /// The number of backups. Guarded by this object.
    private int pins;

    BackupFilePin(Journal journal, SegmentStores segments, List<RaftScheduler> schedulers) {
        this.segments = segments;
        this.journal = journal;
        this.schedulers = schedulers;
    }

    boolean isPinned() {
        return pinned;
    }

    /// Excludes backups and replica changes until [#release].
    ///
    /// @throws IOException if another one is in progress
    void acquire(String activity) throws IOException {
        String other = owner.compareAndExchange(null, activity);
        if (other != null) {
            throw new IOException(other + " is already in progress");
        }
    }

    void release() {
        owner.set(null);
    }

    /// Pins the files until the result is closed. No new snapshot starts after this returns. Do not
    /// call it on a kernel thread.
    ///
    /// @throws IOException if a replica change is in progress
    synchronized Closeable pin() throws IOException {
        if (pins == 0) {
            acquire("a backup of this node");
            // Also waits for every iteration that has seen the old value.
            schedulers.forEach(each -> each.applySignal.runExclusively(() -> pinned = true));
            journal.retainSegments(true);
            segments.setPinned(true);
        }
        pins++;
        AtomicBoolean open = new AtomicBoolean(true);
        return () -> {
            if (open.getAndSet(false)) {
                unpin();
            }
        };
    }

    private synchronized void unpin() {
        if (--pins == 0) {
            journal.retainSegments(false);
            segments.setPinned(false);
            pinned = false;
            release();
        }
    }
}
