package io.mainstay.server.standby;

import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.platform.Disk;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.archive.ArchiveStore;
import io.mainstay.server.archive.NodeArchive;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.objectstore.ArchiveSettings;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/// Keeps a standby current until it is promoted. It may be killed at any time.
public final class StandbyFollower {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyFollower.class);

    private static final long MAX_POLL_MS = 1_000;
    private static final long REPORT_NANOS = Duration.ofMinutes(1).toNanos();

    private final NodeConfig config;
    private final Disk disk;
    private final StandbyLocks locks;
    private final long pollMs;
    private final long maxAgeMs;
    private long reportedAt = System.nanoTime() - REPORT_NANOS;
    private String problem = "";

    public StandbyFollower(NodeConfig config) throws IOException {
        this.config = config;
        this.disk = RealPlatform.at(config.dataDir()).disk();
        this.locks = new StandbyLocks(disk);
        long intervalMs = config.values().number(ArchiveSettings.INTERVAL);
        this.pollMs = Math.min(MAX_POLL_MS, intervalMs);
        this.maxAgeMs = NodeArchive.ALARM_INTERVALS * intervalMs;
    }

    /// Whether a directory is a standby, or its promotion is unfinished. Creates nothing.
    public static boolean isStandby(Path directory) {
        return Files.exists(directory.resolve(StandbyState.FILE))
                || Files.exists(directory.resolve(StandbyState.CONVERTED_FILE));
    }

    /// Returns when the directory is that of a node.
    ///
    /// @param onFollowing runs once no other process can follow in this directory
    public void followUntilPromoted(Runnable onFollowing) throws IOException {
        try (Closeable _ = locks.acquire(StandbyLocks.FOLLOW, "Another standby");
                ArchiveStore store = ArchiveStore.open(config.values())) {
            onFollowing.run();
            while (true) {
                if (locks.isHeld(StandbyLocks.PROMOTE)) {
                    StandbyLocks.sleep(StandbyLocks.POLL_INTERVAL);
                } else if (!(StandbyState.read(disk) instanceof StandbyState state)) {
                    return;
                } else if (state.isPromoted()) {
                    LOG.info("Completing the interrupted promotion of this standby");
                    Promotion.Result result =
                            new Promotion(config, LOG::info).promote(Promotion.Mode.OFFLINE);
                    LOG.warn(
                            "Promoted with the state of {}. {} {}",
                            Instant.ofEpochMilli(result.point().cut().timeMs()),
                            result.describeEffects(),
                            result.point().cut().warning());
                } else {
                    follow(store);
                }
            }
        }
    }

    /// Returns when `promote` asks for the directory.
    private void follow(ArchiveStore store) throws IOException {
        try (Closeable _ = locks.awaitDirectory()) {
            if (!(StandbyState.read(disk) instanceof StandbyState state) || state.isPromoted()) {
                return;
            }
            try (Standby standby = new Standby(config, store.of(state.cluster()), state)) {
                while (!isWanted()) {
                    report(poll(standby), standby.state());
                    for (long waitedMs = 0;
                            waitedMs < pollMs && !isWanted();
                            waitedMs += StandbyLocks.POLL_INTERVAL.toMillis()) {
                        StandbyLocks.sleep(StandbyLocks.POLL_INTERVAL);
                    }
                }
            }
        }
    }

    private boolean isWanted() {
        try {
            return locks.isHeld(StandbyLocks.PROMOTE);
        } catch (IOException e) {
            LOG.warn("Cannot check for 'mainstay promote': {}", e.toString());
            return false;
        }
    }

    /// Returns the reason why the standby is not current; empty if it is.
    private String poll(Standby standby) {
        try {
            if (!standby.catchUp(this::isWanted)) {
                return "a promotion has been requested; if it is meant for this standby, run 'mainstay promote' here";
            }
            return standby.state().point() instanceof ArchivePoint point
                            && System.currentTimeMillis() - point.cut().timeMs() > maxAgeMs
                    ? "the archive has no newer restore point"
                    : "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private void report(String current, StandbyState state) {
        if (current.equals(problem) && System.nanoTime() - reportedAt < REPORT_NANOS) {
            return;
        }
        reportedAt = System.nanoTime();
        problem = current;
        Object position =
                state.point() instanceof ArchivePoint point
                        ? Instant.ofEpochMilli(point.cut().timeMs())
                        : "no restore point";
        if (current.isEmpty()) {
            LOG.info("The standby of cluster {} is at {}", state.cluster(), position);
        } else {
            LOG.warn(
                    "The standby of cluster {} stays at {}: {}",
                    state.cluster(),
                    position,
                    current);
        }
    }
}
