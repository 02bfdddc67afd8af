package io.mainstay.it.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Follows the logs of several nodes, so that a test can act within milliseconds of a line.
final class LogTrigger implements AutoCloseable {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final List<InputStream> logs = new ArrayList<>();

    /// Starts at the present end of each file.
    LogTrigger(List<Path> files) throws IOException {
        for (Path file : files) {
            logs.add(Files.newInputStream(file));
            logs.getLast().skipNBytes(Files.size(file));
        }
    }

    /// Returns whether a node logged the text within the timeout.
    boolean await(String text, Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadline < 0) {
            for (InputStream log : logs) {
                if (new String(log.readNBytes(log.available()), StandardCharsets.UTF_8)
                        .contains(text)) {
                    return true;
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        for (InputStream log : logs) {
            log.close();
        }
    }
}
