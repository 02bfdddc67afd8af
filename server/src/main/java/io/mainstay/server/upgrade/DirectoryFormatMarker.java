package io.mainstay.server.upgrade;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.function.IntSupplier;

/// Raises the data directory's format to the cluster's format level. An earlier release would
/// otherwise start on it, and stall at the first entry of that level. Thread-safe.
public final class DirectoryFormatMarker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryFormatMarker.class);

    private final Platform platform;
    private final IntSupplier level;

    /// Guarded by this object, like the fields below.
    private Threads.@Nullable Handle writer;

    private int markedLevel;

    private boolean isClosed;

    public DirectoryFormatMarker(Platform platform, IntSupplier level) {
        this.platform = platform;
        this.level = level;
    }

    /// Marks the directory of a node that starts at that level. Blocks.
    public synchronized void markIfDue() {
        if (takeDue()) {
            mark(markedLevel);
        }
    }

    /// Marks the directory after an upgrade is finalized. Does not block.
    public synchronized void tick() {
        if (takeDue()) {
            int due = markedLevel;
            writer = platform.threads().start("mainstay-format", () -> mark(due));
        }
    }

    private boolean takeDue() {
        int current = level.getAsInt();
        if (isClosed || current <= markedLevel) {
            return false;
        }
        markedLevel = current;
        return true;
    }

    private void mark(int due) {
        try {
            NodeIdentity.markFormatLevel(platform.disk(), due);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot raise the data directory's format; the next start retries: {}",
                    e.toString());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (writer != null) {
            writer.close();
        }
    }
}
