package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.journal.Journal;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Pins the files of a running node, so that one backup at a time can copy them. While they are
/// pinned, no snapshot starts, so every file that a snapshot refers to remains valid. The journal
/// deletes no segment either.
///
/// A snapshot that was already in progress may still complete, with all its files, and replace the
/// previous one.
final class BackupFilePin {

    private final Journal journal;
    private final WorkSignal driverSignal;
    private final WorkSignal applySignal;
    private final AtomicBoolean inUse = new AtomicBoolean();

    /// Set between two iterations of the apply thread.
    private volatile boolean pinned;

    BackupFilePin(Journal journal, WorkSignal driverSignal, WorkSignal applySignal) {
        this.journal = journal;
        this.driverSignal = driverSignal;
        this.applySignal = applySignal;
    }

    boolean isPinned() {
        return pinned;
    }

    /// Pins the files until the result is closed. No new snapshot starts after this returns. Do not
    /// call it on a kernel thread.
    ///
    /// @throws IOException if another backup has pinned them
    Closeable pin() throws IOException {
        if (!inUse.compareAndSet(false, true)) {
            throw new IOException("a backup of this node is already in progress");
        }
        applySignal.runExclusively(() -> pinned = true);
        driverSignal.runExclusively(() -> journal.retainSegments(true));
        AtomicBoolean open = new AtomicBoolean(true);
        return () -> {
            if (open.getAndSet(false)) {
                driverSignal.runExclusively(() -> journal.retainSegments(false));
                pinned = false;
                inUse.set(false);
            }
        };
    }
}
