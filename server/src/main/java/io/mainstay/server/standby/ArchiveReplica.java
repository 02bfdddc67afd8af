package io.mainstay.server.standby;

import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.kernel.archive.ArchiveReplayer;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.archive.PointId;
import io.mainstay.kernel.archive.PointName;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.recovery.PartDirectory;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.backup.BaseUnpacker;
import io.mainstay.server.backup.ObjectStoreBackups;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.ReplayNode;
import io.mainstay.server.objectstore.RetryingObjectStore;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// The open replicas of a locked data directory that is restored from an archive. Confined to one
/// thread, which it blocks.
final class ArchiveReplica implements AutoCloseable {

    /// The log that is appended before it is synced and applied.
    private static final long BYTES_PER_COMMIT = 32 << 20;

    private static final long POLL_NANOS = Duration.ofMillis(1).toNanos() / 5;
    private static final long MAINTENANCE_NANOS = Duration.ofMillis(100).toNanos();

    /// Makes a restore point durable as the state of the directory, before it is applied.
    interface Checkpoint {
        /// @return false to stop the replay
        boolean onReached(ArchivePoint point) throws IOException;
    }

    private final LogArchive archive;
    private final ReplayNode node;
    private final ArchiveReplayer replayer;
    private long maintainedAt = System.nanoTime();

    ArchiveReplica(NodeConfig config, LogArchive archive, ArchiveShare share) throws IOException {
        this.archive = archive;
        this.node = ReplayNode.open(config);
        this.replayer =
                new ArchiveReplayer(
                        archive, node.groups(), node.journal(), share::includes, this::await);
    }

    /// Fills an empty directory with a restore point and its base.
    static ArchiveReplica create(
            NodeConfig config, LogArchive source, ArchiveShare share, ArchivePoint target)
            throws IOException {
        Platform platform = RealPlatform.at(config.dataDir());
        LogArchive archive =
                new LogArchive(RetryingObjectStore.of(source.store(), platform), source.cluster());
        PointId base = baseOf(target);
        String key = archive.baseKey(base);
        try (InputStream backup = ObjectStoreBackups.open(archive.store(), key)) {
            BaseUnpacker.unpack(
                    platform, backup, key, archive.cluster(), share::includes, share.isFirst());
        } catch (ObjectStore.MissingObjectException e) {
            throw new LogArchive.DamagedException("The base backup is damaged: " + e.getMessage());
        }
        becomeObserver(platform, share, target);
        ArchiveReplica replica = new ArchiveReplica(config, archive, share);
        try {
            List<PointName> names =
                    archive.pointsAfter(base).stream()
                            .takeWhile(name -> !name.id().isAfter(target.id()))
                            .toList();
            PointId reached = replica.replay(names, target.chain(), base, _ -> true);
            if (!reached.equals(target.id())) {
                throw new LogArchive.DamagedException(
                        "Archive point %s was deleted during the restore".formatted(target.id()));
            }
            return replica;
        } catch (IOException | RuntimeException e) {
            replica.close();
            throw e;
        }
    }

    static PointId baseOf(ArchivePoint restorePoint) {
        return Objects.requireNonNull(restorePoint.base(), "a restore point has a base").after();
    }

    /// Gives the directory ids that no voter set has, so that its replicas never start an election.
    private static void becomeObserver(Platform platform, ArchiveShare share, ArchivePoint target)
            throws IOException {
        NodeIdentity source = NodeIdentity.read(platform.disk());
        List<Integer> groups = new ArrayList<>();
        source.groups(false).forEach(group -> groups.add(group.id()));
        groups.removeIf(group -> !share.includes(group));
        source.joinedAs(
                        PartDirectory.PROVISIONAL_NODE,
                        RaftGroups.newDirectoryId(platform),
                        target.cut().initialGroups(),
                        groups)
                .write(platform.disk());
    }

    /// Replays points, of which it skips those of other chains. After a failure, the directory still
    /// has the last restore point before it.
    ///
    /// @param minBase restore points with an older base may be behind the directory's logs
    /// @return the last restore point that it has reached, or [PointId#NONE]
    PointId replay(List<PointName> names, PointId chain, PointId minBase, Checkpoint checkpoint)
            throws IOException {
        PointId reached = PointId.NONE;
        try (PointPrefetcher points = new PointPrefetcher(archive, names)) {
            ArchivePoint pending = null;
            for (long bytes = 0; points.hasNext(); ) {
                try {
                    LogArchive.Loaded loaded = points.next();
                    ArchivePoint point = loaded.point();
                    if (point.chain().equals(chain)) {
                        bytes += replayer.append(loaded);
                        if (point.base() != null && !minBase.isAfter(baseOf(point))) {
                            pending = point;
                        }
                    }
                } catch (IOException e) {
                    if (pending != null) {
                        commit(pending, checkpoint);
                    }
                    throw e;
                }
                if (pending != null && (bytes >= BYTES_PER_COMMIT || !points.hasNext())) {
                    reached = pending.id();
                    if (!commit(pending, checkpoint)) {
                        break;
                    }
                    pending = null;
                    bytes = 0;
                }
            }
        }
        return reached;
    }

    private boolean commit(ArchivePoint point, Checkpoint checkpoint) throws IOException {
        replayer.sync();
        replayer.awaitApplied();
        boolean continues = checkpoint.onReached(point);
        replayer.commit(point);
        return continues;
    }

    /// Applies the log of a reopened directory up to its restore point.
    void resume(ArchivePoint point) throws IOException {
        replayer.commit(point);
    }

    void awaitApplied() throws IOException {
        replayer.awaitApplied();
    }

    private void await(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("Interrupted while replaying the archive");
            }
            if (System.nanoTime() - maintainedAt > MAINTENANCE_NANOS) {
                maintainedAt = System.nanoTime();
                node.memory().maintain();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public void close() {
        node.close();
    }
}
