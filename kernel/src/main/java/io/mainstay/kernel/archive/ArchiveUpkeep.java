package io.mainstay.kernel.archive;

import io.mainstay.kernel.archive.ArchivePoint.Base;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;

/// Takes base backups and prunes the archive for one [ArchiveSession], one job at a time and beside
/// the cuts. Thread-safe.
final class ArchiveUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveUpkeep.class);

    private static final long MAX_BACKOFF_NANOS = Duration.ofMinutes(10).toNanos();

    /// @param bytesBefore the [ArchivePoint#bytesSinceBase] of the point after which it began
    record NewBase(PointId chain, Base base, long bytesBefore) {}

    private interface Job {
        void run() throws IOException;
    }

    private final LogArchiver.Context context;
    private final ArchiveConfig config;
    private final Clock clock;
    private volatile boolean closed;
    private volatile String failure = "";

    // Guarded by this object.
    private boolean isRunning;
    private @Nullable NewBase completed;
    private long pruneAt;
    private long retryAt;
    private long backoffNanos;

    ArchiveUpkeep(LogArchiver.Context context) {
        this.context = context;
        this.config = context.config();
        this.clock = context.platform().clock();
        this.pruneAt = clock.nanoTime();
        this.retryAt = pruneAt;
    }

    /// Starts the job that is due after a point was written.
    synchronized void onPoint(ArchivePoint point) {
        if (isRunning || completed != null || clock.nanoTime() - retryAt < 0) {
            return;
        }
        if (isBaseDue(point)) {
            start("Base backup", () -> writeBase(point));
        } else if (clock.nanoTime() - pruneAt >= 0) {
            start("Pruning", () -> prune(point));
        }
    }

    private boolean isBaseDue(ArchivePoint point) {
        return !(point.base() instanceof Base base)
                || point.bytesSinceBase() >= Math.max(config.minBytesPerBase(), base.bytes())
                || Math.abs(point.cut().timeMs() - base.timeMs()) >= config.maxBaseAge().toMillis();
    }

    private void writeBase(ArchivePoint after) throws IOException {
        holdTieredObjects();
        long bytes = context.source().writeBase(after.id(), () -> closed);
        LOG.info("Archived base backup {} ({} bytes)", after.id(), bytes);
        synchronized (this) {
            completed =
                    new NewBase(
                            after.chain(),
                            new Base(after.id(), after.cut().timeMs(), bytes),
                            after.bytesSinceBase());
        }
    }

    private void prune(ArchivePoint newest) throws IOException {
        long nowMs = Math.min(newest.cut().timeMs(), clock.retentionMs());
        holdTieredObjects().pruneBefore(nowMs - config.window().toMillis());
        synchronized (this) {
            pruneAt = clock.nanoTime() + config.pruneInterval().toNanos();
        }
    }

    private RestoreWindow holdTieredObjects() throws IOException {
        RestoreWindow window = new RestoreWindow(context.archive());
        context.source().holdTieredObjects(window.oldestMs());
        return window;
    }

    /// Returns a completed base once.
    synchronized @Nullable NewBase takeBase() {
        NewBase taken = completed;
        completed = null;
        return taken;
    }

    private void start(String description, Job job) {
        isRunning = true;
        context.platform()
                .threads()
                .start(
                        "mainstay-base",
                        () -> {
                            String error = description + " failed";
                            try {
                                job.run();
                                error = "";
                            } catch (IOException | RuntimeException e) {
                                error += ": " + e.getMessage();
                            } finally {
                                onEnded(error);
                            }
                        });
    }

    private synchronized void onEnded(String error) {
        if (!error.isEmpty() && !closed) {
            LOG.warn("Log archive: {}", error);
        }
        // A first failure is often a concurrent backup or move.
        failure = backoffNanos > config.interval().toNanos() ? error : "";
        backoffNanos =
                error.isEmpty()
                        ? 0
                        : Math.min(
                                Math.max(config.interval().toNanos(), 2 * backoffNanos),
                                MAX_BACKOFF_NANOS);
        retryAt = clock.nanoTime() + backoffNanos;
        isRunning = false;
    }

    String failure() {
        return failure;
    }

    void close() {
        closed = true;
    }
}
