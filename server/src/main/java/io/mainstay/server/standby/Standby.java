package io.mainstay.server.standby;

import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.archive.PointId;
import io.mainstay.kernel.archive.PointName;
import io.mainstay.kernel.archive.RestoreWindow;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.archive.PromotionMarkers;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.backup.ObjectStoreBackups;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Advances the locked data directory of a standby along its archive. Confined to one thread, which
/// it blocks.
public final class Standby implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);

    private final NodeConfig config;
    private final Disk disk;
    private final LogArchive archive;
    private StandbyState state;
    private @Nullable ArchiveReplica replica;

    Standby(NodeConfig config, LogArchive archive, StandbyState state) throws IOException {
        this.config = config;
        this.disk = RealPlatform.at(config.dataDir()).disk();
        this.archive = archive;
        this.state = state;
    }

    /// Makes an empty directory a standby at the newest restore point. Durable on return.
    ///
    /// @throws IOException with a user-facing message
    public static void create(NodeConfig config, LogArchive archive, ArchiveShare share)
            throws IOException {
        RestoreWindow window = new RestoreWindow(archive);
        if (new PromotionMarkers(archive).requester() != null) {
            throw new IOException(
                    "A standby was promoted in place of cluster %s: follow the new cluster once it has a restore point; 'mainstay restore --list' shows it"
                            .formatted(archive.cluster()));
        }
        ArchivePoint point = window.latest();
        ArchiveRestorer.fillEmptyDirectory(
                config.dataDir(),
                () -> {
                    ArchiveReplica.create(config, archive, share, point).close();
                    Platform platform = RealPlatform.at(config.dataDir());
                    new StandbyState(
                                    archive.cluster(),
                                    platform.random().nextLong(),
                                    share,
                                    point,
                                    false,
                                    false)
                            .write(platform.disk());
                });
    }

    StandbyState state() {
        return state;
    }

    /// Lists the points after the standby's own.
    List<PointName> newPoints() throws IOException {
        return archive.pointsAfter(
                state.point() instanceof ArchivePoint point ? point.id() : PointId.NONE);
    }

    /// Advances to the newest restore point, unless a promotion has been requested. The points are
    /// listed first, so no part of a standby gets ahead of the point that a promotion chooses.
    ///
    /// @param isInterrupted ends a long replay early
    /// @return false if a promotion has been requested
    boolean catchUp(BooleanSupplier isInterrupted) throws IOException {
        List<PointName> names = newPoints();
        if (new PromotionMarkers(archive).requester() != null) {
            return false;
        }
        advance(names, isInterrupted);
        return true;
    }

    /// Advances to the last restore point among `names`, which continue from the standby's own. If
    /// the logs do not lead there, it starts again from that point's base.
    void advance(List<PointName> names, BooleanSupplier isInterrupted) throws IOException {
        PointName last =
                names.reversed().stream()
                        .filter(name -> name.base().isAfter(PointId.NONE))
                        .findFirst()
                        .orElse(null);
        if (state.point() instanceof ArchivePoint from) {
            try {
                replay(from, names, isInterrupted);
            } catch (LogArchive.DamagedException e) {
                if (last == null || !last.base().isAfter(reached())) {
                    throw e;
                }
                LOG.warn("The standby cannot continue its logs: {}", e.getMessage());
            }
        }
        if (last != null && last.id().isAfter(reached()) && !isInterrupted.getAsBoolean()) {
            rebuild(archive.read(last));
        }
    }

    private PointId reached() {
        return state.point() instanceof ArchivePoint point ? point.id() : PointId.NONE;
    }

    private void replay(ArchivePoint from, List<PointName> names, BooleanSupplier isInterrupted)
            throws IOException {
        if (names.isEmpty()) {
            return;
        }
        if (replica == null) {
            replica = new ArchiveReplica(config, archive, state.share());
            replica.resume(from);
        }
        replica.replay(
                names,
                from.chain(),
                PointId.NONE,
                point -> {
                    record(state.at(point));
                    return !isInterrupted.getAsBoolean();
                });
    }

    private void rebuild(ArchivePoint target) throws IOException {
        String key = archive.baseKey(ArchiveReplica.baseOf(target));
        LOG.warn("The standby restores the base backup {}", key);
        // The old state is better than none.
        try (InputStream backup = ObjectStoreBackups.open(archive.store(), key)) {
            BackupRestorer.verify(backup, key);
        }
        close();
        record(state.at(null));
        BackupRestorer.deleteAllExcept(config.dataDir(), DataDirectoryValidator.STANDBY);
        ArchiveReplica.create(config, archive, state.share(), target).close();
        record(state.at(target));
    }

    private void record(StandbyState changed) throws IOException {
        changed.write(disk);
        state = changed;
    }

    /// Closes the replicas; the next advance opens them again.
    @Override
    public void close() {
        if (replica != null) {
            replica.close();
            replica = null;
        }
    }
}
