package io.mainstay.server.standby;

import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.cluster.RestorePart;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.backup.RestoreFinisher;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.directory.DrillMarker;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Creates the data directory of a new cluster from a restore point.
public final class ArchiveRestorer {
    private ArchiveRestorer() {}

    interface Work {
        void run() throws IOException;
    }

    /// Durable on return. A failure leaves the directory empty.
    ///
    /// @throws IOException with a user-facing message
    public static void restore(
            NodeConfig config,
            LogArchive archive,
            ArchiveShare share,
            ArchivePoint point,
            boolean isDrill)
            throws IOException {
        fillEmptyDirectory(
                config.dataDir(),
                () -> {
                    ArchiveReplica.create(config, archive, share, point).close();
                    if (isDrill) {
                        DrillMarker.write(config.dataDir());
                    }
                    finish(config, share, point);
                });
    }

    /// Runs the work with the directory locked and marked as unfinished, and empties it if that fails.
    static void fillEmptyDirectory(Path directory, Work work) throws IOException {
        try (Closeable _ = BackupRestorer.lockUnused(directory)) {
            Disk disk = RealPlatform.at(directory).disk();
            disk.open(BackupRestorer.UNFINISHED_MARKER, true).close();
            disk.syncDirectory("");
            BackupRestorer.deleteAllExcept(directory, BackupRestorer.UNFINISHED_MARKER);
            try {
                work.run();
            } catch (IOException e) {
                BackupRestorer.deleteAllExcept(directory, BackupRestorer.UNFINISHED_MARKER);
                removeMarker(disk);
                throw e;
            }
            removeMarker(disk);
        }
    }

    private static void removeMarker(Disk disk) throws IOException {
        disk.syncDirectory("");
        disk.delete(BackupRestorer.UNFINISHED_MARKER);
        disk.syncDirectory("");
    }

    /// Makes a new cluster of a locked directory whose logs reach the point. May be repeated after a
    /// crash, until a node has started on it.
    static void finish(NodeConfig config, ArchiveShare share, ArchivePoint point)
            throws IOException {
        Platform platform = RealPlatform.at(config.dataDir());
        RestoreFinisher finisher = new RestoreFinisher(platform, config.journal().segmentBytes());
        ArchivePoint.Cut cut = point.cut();
        List<Integer> groups = cut.ends().keySet().stream().filter(share::includes).toList();
        try (SegmentedJournal journal = finisher.openJournal()) {
            journal.replay((_, _, _, _, _, _, _) -> {});
            cut.ends()
                    .forEach(
                            (group, end) -> {
                                // A base or an earlier point may be ahead of a stale group's end.
                                if (share.includes(group) && !cut.stale().contains(group)) {
                                    truncate(journal, group, end.endOffset());
                                }
                            });
            journal.flush();
            journal.sync();
        }
        NodeIdentity.read(platform.disk())
                .joinedAs(cut.node(), cut.directory(), cut.initialGroups(), groups)
                .write(platform.disk());
        finisher.setLastTime(cut.timeMs());
        if (share.isWhole()) {
            finisher.finishCluster();
        } else {
            finisher.finishPart(partOf(share, point), remoteGroups(share, cut));
        }
    }

    private static void truncate(SegmentedJournal journal, int group, long end) {
        journal.append(RecordType.TRUNCATE, group, end, end, 0, ByteBuffer.allocate(0), true);
    }

    private static RestorePart partOf(ArchiveShare share, ArchivePoint point) {
        return new RestorePart(
                share.number(),
                share.count(),
                "restore point %s of cluster %s".formatted(point.id(), point.cluster()));
    }

    private static Map<Integer, Integer> remoteGroups(ArchiveShare share, ArchivePoint.Cut cut) {
        Map<Integer, Integer> remote = new TreeMap<>();
        cut.ends().keySet().stream()
                .filter(group -> GroupKind.isPlacedGroup(group) && !share.includes(group))
                .forEach(group -> remote.put(group, share.partOf(group)));
        return remote;
    }
}
