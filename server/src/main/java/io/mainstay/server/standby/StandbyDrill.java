package io.mainstay.server.standby;

import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.platform.Disk;
import io.mainstay.platform.real.Directories;
import io.mainstay.server.archive.ArchiveStore;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.directory.DrillMarker;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Creates a [drill][DrillMarker] from a copy of a standby, which then continues to follow.
public final class StandbyDrill {
    private StandbyDrill() {}

    /// Returns the drill's restore point. The caller makes its trial start.
    ///
    /// @param copy the configuration of the drill, with an empty data directory
    public static ArchivePoint create(NodeConfig config, NodeConfig copy, Consumer<String> progress)
            throws IOException {
        Disk disk = Promotion.requireStandby(config);
        StandbyLocks locks = new StandbyLocks(disk);
        BackupRestorer.requireUnused(copy.dataDir());
        try (Closeable _ = locks.acquire(StandbyLocks.PROMOTE, "Another 'mainstay promote'");
                Closeable _ = locks.awaitDirectory();
                ArchiveStore store = ArchiveStore.open(config.values())) {
            StandbyState state = Promotion.readState(config, disk);
            if (state.isPromoted() || !state.share().isWhole()) {
                throw new IOException(
                        "--drill needs a standby that follows on one node; 'mainstay restore --until latest --drill' needs none");
            }
            ArchivePoint point;
            try (Standby standby = new Standby(config, store.select(state.cluster()), state)) {
                progress.accept("Catching up with the archive");
                standby.catchUp(() -> false);
                point = Promotion.pointOf(standby.state());
            }
            progress.accept("Copying the standby to " + copy.dataDir());
            ArchiveRestorer.fillEmptyDirectory(
                    copy.dataDir(),
                    () -> {
                        copyReplicas(config.dataDir(), copy.dataDir());
                        DrillMarker.write(copy.dataDir());
                        ArchiveRestorer.finish(copy, ArchiveShare.ALL, point);
                    });
            return point;
        }
    }

    private static void copyReplicas(Path from, Path to) throws IOException {
        Set<String> skipped =
                Set.of(StandbyLocks.DIRECTORY, DataDirectoryValidator.STANDBY, "lost+found");
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                if (!skipped.contains(entry.getFileName().toString())) {
                    copyTree(entry, to.resolve(entry.getFileName()));
                }
            }
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            Directories.create(to);
            try (Stream<Path> entries = Files.list(from)) {
                for (Path entry : entries.toList()) {
                    copyTree(entry, to.resolve(entry.getFileName()));
                }
            }
            return;
        }
        Files.copy(from, to);
        try (FileChannel file = FileChannel.open(to, StandardOpenOption.WRITE)) {
            file.force(true);
        }
        Directories.syncParent(to);
    }
}
