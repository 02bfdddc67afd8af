package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.group.ForceNewCluster;
import io.mainstay.kernel.group.ForceNewCluster.GroupSummary;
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

/// Goes on with one node of a cluster that lost its majority for good. The node must not run.
public final class ClusterRecovery {

    private ClusterRecovery() {}

    /// What a survivor has.
    ///
    /// @param others where the nodes are that it knew, by number
    /// @param entries of all logs together: of several survivors the one with most has most
    /// @param lastEntryTime when the last of them was made, as its leader's clock said
    /// @param hasDataReplicas whether it has a copy of queues, topics and transactions
    public record Survivor(
            Map<Integer, String> others,
            Map<Integer, String> names,
            long entries,
            Instant lastEntryTime,
            boolean hasDataReplicas) {}

    /// Changes nothing.
    ///
    /// @throws IOException with a sentence for people if there is nothing to recover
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
                    Instant.ofEpochMilli(logs.stream().mapToLong(GroupSummary::timeMs).max().orElse(0)),
                    RaftGroups.dataGroups(platform.disk()) > 0);
        }
    }

    /// Makes it the only node of a new cluster, and opens it once as a start does.
    ///
    /// @throws IOException with a sentence for people; the same again goes on where it ended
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
