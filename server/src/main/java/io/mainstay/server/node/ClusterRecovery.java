package io.mainstay.server.node;

import io.mainstay.common.backup.BackupFrameSink;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.cluster.RestorePartFile;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.domain.RecoveryCheck;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.log.ReplayDispatcher;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.recovery.ForceNewCluster;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.backup.ReplicaExporter;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.directory.RestoreMarker;
import io.mainstay.server.node.RecoveryPlan.Survivor;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Forms a new single-node cluster from stopped nodes, after the permanent loss of a majority.
public final class ClusterRecovery {
    private ClusterRecovery() {}

    /// Inspects data directories without changing their content.
    ///
    /// @throws IOException with a user-facing message if there is nothing to recover
    public static RecoveryPlan inspect(NodeConfig config, List<Path> directories)
            throws IOException {
        List<Survivor> survivors = new ArrayList<>();
        for (Path directory : new LinkedHashSet<>(directories)) {
            Platform platform = RealPlatform.at(directory);
            if (!NodeIdentity.exists(platform.disk())) {
                throw new NodeStartException(
                        "%s is not the data directory of a node (--data, --from)"
                                .formatted(directory));
            }
            if (RestorePartFile.exists(platform.disk())) {
                throw new NodeStartException(
                        "%s holds a part of a restore, which has not joined a cluster yet"
                                .formatted(directory));
            }

            try (Closeable lock = lock(directory, platform);
                    SegmentedJournal journal = openJournal(config, platform)) {
                var inventory = ForceNewCluster.inspect(platform, journal, config.dataGroups());
                survivors.add(
                        new Survivor(
                                directory,
                                ClusterDirectory.peerAddresses(platform.disk()),
                                ClusterDirectory.names(platform.disk()),
                                inventory,
                                journal.stats()));
            }
            if (!clusterOf(survivors.getLast()).equals(clusterOf(survivors.getFirst()))) {
                throw new NodeStartException(
                        "%s and %s belong to different clusters"
                                .formatted(directories.getFirst(), directory));
            }
        }
        return new RecoveryPlan(survivors);
    }

    /// Describes the sharded state that none of the plan's replicas has. Changes no content.
    public static List<String> findMissing(
            NodeConfig config, RecoveryPlan plan, List<DomainFactory> domains) throws IOException {
        // The surviving replica of `meta` may be too old to know the shards.
        Set<GroupKind> kinds =
                Stream.concat(
                                plan.dataGroups().ids().stream(),
                                plan.survivors().stream()
                                        .flatMap(each -> each.inventory().logs().keySet().stream()))
                        .map(GroupKind::of)
                        .collect(Collectors.toSet());
        List<RecoveryCheck> checks =
                domains.stream()
                        .flatMap(domain -> domain.recoveryCheck().stream())
                        .filter(check -> kinds.contains(check.shardKind()))
                        .toList();
        if (checks.isEmpty()) {
            return List.of();
        }
        for (Survivor survivor : plan.survivors()) {
            Platform platform = RealPlatform.at(survivor.directory());
            try (Closeable lock = lock(survivor.directory(), platform);
                    SegmentedJournal journal = openJournal(config, platform)) {
                ForceNewCluster.check(platform, journal, plan.groupsFrom(survivor), checks);
            }
        }
        return checks.stream().flatMap(check -> check.losses().stream()).toList();
    }

    private static String clusterOf(Survivor survivor) {
        return survivor.inventory().identity().clusterId();
    }

    /// Makes the node the only member of a new cluster, and verifies it with a trial start.
    ///
    /// @throws IOException with a user-facing message; running it again resumes the recovery
    public static RestoreVerifier.Contents run(NodeConfig config) throws IOException {
        Platform platform = RealPlatform.at(config.dataDir());
        try (Closeable lock = lock(config.dataDir(), platform);
                SegmentedJournal journal = openJournal(config, platform)) {
            RestoreMarker.write(platform.disk());
            ForceNewCluster.run(platform, journal, config.dataGroups());
            ClusterDirectory.detachFromCluster(platform.disk());
        }
        return RestoreVerifier.verify(config);
    }

    /// Like [#run], but creates the node's data directory from the replicas of all survivors, as if
    /// they were a backup.
    ///
    /// @param warnings receives the error of each corrupt sealed segment, which is copied as it is
    public static RestoreVerifier.Contents merge(
            NodeConfig config, RecoveryPlan plan, Consumer<String> warnings) throws IOException {
        int segmentBytes =
                plan.survivors().stream()
                        .mapToInt(each -> each.journal().segmentBytes())
                        .max()
                        .orElseThrow();
        BackupHeader header =
                new BackupHeader(
                        "", "", "", "", segmentBytes, segmentBytes, false, "", Map.of(), false);
        BackupRestorer.restoreInto(
                config.dataDir(),
                header,
                frames -> export(config, plan, frames, warnings),
                "The recovery");
        ClusterDirectory.detachFromCluster(RealPlatform.at(config.dataDir()).disk());
        return RestoreVerifier.verify(config);
    }

    private static void export(
            NodeConfig config, RecoveryPlan plan, BackupFrameSink frames, Consumer<String> warnings)
            throws IOException {
        Survivor first = plan.survivors().getFirst();
        NodeIdentity identity =
                first.inventory()
                        .identity()
                        .hosting(plan.dataGroups().initialCount(), plan.dataGroups().ids());
        if (plan.sourceOf(GroupKind.KEYSPACE.id(1)).isPresent()) {
            identity = identity.withKeyspace();
        }
        for (Survivor survivor : plan.survivors()) {
            Platform platform = RealPlatform.at(survivor.directory());
            try (Closeable lock = lock(survivor.directory(), platform);
                    SegmentedJournal journal = openJournal(config, platform)) {
                journal.replay(new ReplayDispatcher(Map.of()));
                journal.flush();
                journal.sync();
                new ReplicaExporter(
                                survivor.directory(),
                                journal,
                                plan.groupsFrom(survivor),
                                survivor.equals(first) ? identity : null)
                        .writeTo(frames, warnings);
            }
        }
    }

    private static Closeable lock(Path directory, Platform platform) throws IOException {
        Closeable lock = platform.disk().tryLock("lock");
        if (lock == null) {
            throw new NodeStartException(
                    "A node is running on the data directory %s: stop it first"
                            .formatted(directory));
        }
        return lock;
    }

    private static SegmentedJournal openJournal(NodeConfig config, Platform platform)
            throws IOException {
        return SegmentedJournal.open(
                new JournalConfig(config.journal().segmentBytes(), 0), platform);
    }
}
