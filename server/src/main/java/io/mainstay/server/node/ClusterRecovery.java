package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.directory.ForceNewCluster;
import io.mainstay.kernel.directory.ForceNewCluster.GroupSummary;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.NodeConfig;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// Forms a new cluster from one surviving node after the permanent loss of the majority. The node
/// must be stopped.
public final class ClusterRecovery {

    private ClusterRecovery() {}

    /// The state of a surviving node.
    ///
    /// @param others the addresses of the other nodes that it knew, by node id
    /// @param entries the total of all its logs; the survivor with the most entries has the most
    ///     data
    /// @param lastEntryTime the time of the latest entry, by its leader's clock
    /// @param hasDataReplicas whether it has replicas of queues, topics and transactions
    public record Survivor(
            Map<Integer, String> others,
            Map<Integer, String> names,
            long entries,
            Instant lastEntryTime,
            boolean hasDataReplicas) {}

    /// Inspects the data directory without changing it.
    ///
    /// @throws IOException with a user-facing message if there is nothing to recover
    public static Survivor inspect(NodeConfig config) throws IOException {
        Platform platform = RealPlatform.at(config.dataDir());
        if (RaftGroups.hasBootstrapped(platform) == null) {
            throw new NodeStartException(
                    "%s is not the data directory of a node (--data)".formatted(config.dataDir()));
        }
        Map<Integer, String> others = ClusterDirectory.peerAddresses(platform.disk());
        try (Closeable lock = lock(config, platform);
                SegmentedJournal journal = openJournal(config, platform)) {
            List<GroupSummary> logs = ForceNewCluster.inspect(platform, journal);
            return new Survivor(
                    others,
                    ClusterDirectory.names(platform.disk()),
                    logs.stream().mapToLong(GroupSummary::end).sum(),
                    Instant.ofEpochMilli(
                            logs.stream().mapToLong(GroupSummary::timeMs).max().orElse(0)),
                    RaftGroups.dataGroups(platform.disk()) > 0);
        }
    }

    /// Makes the node the only member of a new cluster, and verifies it with a trial start.
    ///
    /// @throws IOException with a user-facing message; running it again resumes the recovery
    public static RestoreVerifier.Contents run(NodeConfig config) throws IOException {
        Platform platform = RealPlatform.at(config.dataDir());
        try (Closeable lock = lock(config, platform);
                SegmentedJournal journal = openJournal(config, platform)) {
            RestoreMarker.write(platform.disk());
            ForceNewCluster.run(platform, journal, config.dataGroups());
            ClusterDirectory.detachFromCluster(platform.disk());
        }
        return RestoreVerifier.verify(config);
    }

    private static Closeable lock(NodeConfig config, Platform platform) throws IOException {
        Closeable lock = platform.disk().tryLock("lock");
        if (lock == null) {
            throw new NodeStartException(
                    "A node is running on the data directory %s: stop it first"
                            .formatted(config.dataDir()));
        }
        return lock;
    }

    private static SegmentedJournal openJournal(NodeConfig config, Platform platform)
            throws IOException {
        return SegmentedJournal.open(
                new JournalConfig(
                        config.journal().segmentBytes(), config.journal().watermarkBytes()),
                platform);
    }
}
