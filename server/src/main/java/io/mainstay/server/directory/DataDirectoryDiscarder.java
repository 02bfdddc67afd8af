package io.mainstay.server.directory;

import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.config.NodeConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Stream;

/// Moves data that cannot join the target cluster into a subdirectory, where the operator can
/// inspect and delete it: with `start --discard`, or if the node has stored nothing.
///
/// The same command line stays safe to reuse: once the node has joined, there is nothing to
/// discard.
public final class DataDirectoryDiscarder {

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryDiscarder.class);
    private static final String LOCK = "lock";
    private static final String LOST_AND_FOUND = "lost+found";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private DataDirectoryDiscarder() {}

    /// Does nothing if the directory is empty or belongs to a cluster member.
    ///
    /// @throws IOException with a user-facing message
    public static void discardIfObsolete(NodeConfig config) throws IOException {
        Path directory = config.dataDir();
        if (!Files.isDirectory(directory)) {
            return;
        }
        Platform platform = RealPlatform.at(directory);
        boolean joins = !config.values().text("cluster.join").isEmpty();
        boolean obsolete =
                ClusterDirectory.wasRemoved(platform.disk())
                        || joins && ClusterDirectory.hasOwnCluster(platform);
        if (obsolete) {
            discard(config);
        }
    }

    /// Whether the node is set to join a cluster, and has only ever run alone, as after the
    /// installation of a package.
    public static boolean joinsAfterRunningAlone(NodeConfig config) throws IOException {
        boolean joins =
                !config.values().text("cluster.join").isEmpty()
                        || config.values().list("cluster.nodes").size() > 1;
        return joins
                && Files.isDirectory(config.dataDir())
                && ClusterDirectory.hasAlwaysBeenAlone(RealPlatform.at(config.dataDir()));
    }

    public static void discard(NodeConfig config) throws IOException {
        Path directory = config.dataDir();
        Platform platform = RealPlatform.at(directory);
        Closeable lock = platform.disk().tryLock(LOCK);
        if (lock == null) {
            throw new IOException("Another node is running on the data directory " + directory);
        }
        try (lock) {
            // If the process crashes in between, no node starts on the directory, and the same
            // command resumes the move.
            ClusterDirectory.markRemoved(platform.disk());
            Path target =
                    Files.createDirectories(
                            directory.resolve(
                                    DataDirectoryValidator.DISCARDED_PREFIX
                                            + TIME.format(
                                                    Instant.ofEpochMilli(
                                                            platform.clock().wallMs()))));
            for (Path entry : entries(directory)) {
                Files.move(entry, target.resolve(entry.getFileName()));
            }
            ClusterDirectory.clearRemoved(platform.disk());
            LOG.warn(
                    "Moved the old contents of the data directory to {}: delete it when it is no longer needed",
                    target);
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(
                            entry -> {
                                String name = entry.getFileName().toString();
                                return !name.equals(LOCK)
                                        && !name.equals(LOST_AND_FOUND)
                                        && !name.equals(ClusterDirectory.REMOVED)
                                        && !name.startsWith(
                                                DataDirectoryValidator.DISCARDED_PREFIX);
                            })
                    .toList();
        }
    }
}
