package io.mainstay.server.standby;

import io.mainstay.platform.Disk;
import io.mainstay.server.config.DataDirectoryValidator;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;

/// The file locks with which `promote` borrows a directory from the process that follows the archive.
/// That process releases the directory's own lock while [#PROMOTE] is held. A killed process holds
/// none, so nothing is left to clean up.
record StandbyLocks(Disk disk) {
    static final String FOLLOW = DataDirectoryValidator.STANDBY + "/follow.lock";
    static final String PROMOTE = DataDirectoryValidator.STANDBY + "/promote.lock";
    static final String DIRECTORY = "lock";

    static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /// Outlasts the moment for which [#isHeld] takes a lock.
    private static final int ATTEMPTS = 10;

    boolean isHeld(String name) throws IOException {
        try (Closeable lock = disk.tryLock(name)) {
            return lock == null;
        }
    }

    /// @param holder names the process that has it otherwise
    Closeable acquire(String name, String holder) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (disk.tryLock(name) instanceof Closeable lock) {
                return lock;
            }
            sleep(POLL_INTERVAL);
        }
        throw new IOException("%s is running on %s".formatted(holder, disk.describe("")));
    }

    /// Waits until the follower has finished its current step.
    Closeable awaitDirectory() throws IOException {
        Closeable lock = disk.tryLock(DIRECTORY);
        while (lock == null) {
            sleep(POLL_INTERVAL);
            lock = disk.tryLock(DIRECTORY);
        }
        return lock;
    }

    static void sleep(Duration time) throws InterruptedIOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted");
        }
    }
}
