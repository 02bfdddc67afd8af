package io.mainstay.server.directory;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.function.IntSupplier;

/// Raises the data directory's format once the cluster has format level 6. Release 0.3.0 would
/// otherwise start on it, and stall at the first entry of that level. Thread-safe.
public final class DirectoryFormatMarker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryFormatMarker.class);

    private final Platform platform;
    private final IntSupplier level;

    /// Guarded by this object, like `isDone`.
    private Threads.@Nullable Handle writer;

    private boolean isDone;

    public DirectoryFormatMarker(Platform platform, IntSupplier level) {
        this.platform = platform;
        this.level = level;
    }

    /// Marks the directory of a node that starts at that level. Blocks.
    public synchronized void markIfDue() {
        if (takeDue()) {
            mark();
        }
    }

    /// Marks the directory after an upgrade is finalized. Does not block.
    public synchronized void tick() {
        if (takeDue()) {
            writer = platform.threads().start("mainstay-format", this::mark);
        }
    }

    private boolean takeDue() {
        boolean isDue = !isDone && level.getAsInt() >= FormatLevel.V0_4;
        isDone |= isDue;
        return isDue;
    }

    private void mark() {
        try {
            NodeIdentity.markFormatLevel6(platform.disk());
        } catch (IOException e) {
            LOG.warn(
                    "Cannot raise the data directory's format; the next start retries: {}",
                    e.toString());
        }
    }

    @Override
    public synchronized void close() {
        isDone = true;
        if (writer != null) {
            writer.close();
        }
    }
}
