package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Lets one reader at a time copy the files of a node that runs: while they are kept no snapshot is taken, so that nothing becomes useless that a snapshot names, and
/// the journal gives up no segment.
///
/// A snapshot that was under way may still come, with all that it needs, and take the place of the one before it.
final class BackupFilePin {

    private final Journal journal;
    private final WorkSignal driverSignal;
    private final WorkSignal applySignal;
    private final AtomicBoolean inUse = new AtomicBoolean();

    /// Changed between two turns of the apply thread.
    private volatile boolean pinned;

    BackupFilePin(Journal journal, WorkSignal driverSignal, WorkSignal applySignal) {
        this.journal = journal;
        this.driverSignal = driverSignal;
        this.applySignal = applySignal;
    }

    boolean isPinned() {
        return pinned;
    }

    /// Returns when no snapshot is being taken any more; closing the answer ends it. Any thread but the kernel's own.
    ///
    /// @throws IOException if somebody reads them already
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
