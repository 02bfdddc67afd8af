package io.mainstay.server.node;

import io.mainstay.cli.VersionCommand;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.archive.LogArchiver;
import io.mainstay.kernel.cluster.ClockKeeper;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.PartJoiner;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.RestorePartFile;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.kernel.peer.PeerThreads;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.KeyspaceGroupProvisioner;
import io.mainstay.kernel.recovery.PartDirectory;
import io.mainstay.platform.Discards;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.RoleSettings;
import io.mainstay.server.node.NodeCore.MachineListener;
import io.mainstay.server.objectstore.ArchiveSettings;
import io.mainstay.server.objectstore.NodeTiering;
import io.mainstay.server.upgrade.NewDirectoryMarker;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Opens the data directory, the journal, the cluster membership and the raft groups, in that order.
final class NodeCoreOpener {

    enum Purpose {
        SERVE,
        /// Starts the domains for a command that opens no client port.
        TRIAL,
        /// Starts only the raft groups.
        INSPECT
    }

    private NodeCoreOpener() {}

    static NodeCore open(
            NodeConfig config,
            NodeServices services,
            StartupProgressLogger progress,
            Purpose purpose,
            MachineListener listener)
            throws IOException {
        CloseableStack parts = new CloseableStack();
        try {
            return open(config, services, parts, progress, purpose, listener);
        } catch (IOException | RuntimeException e) {
            parts.close();
            throw e;
        } catch (InterruptedException e) {
            parts.close();
            Thread.currentThread().interrupt();
            throw new NodeStartException("Startup was interrupted", e);
        }
    }

    private static NodeCore open(
            NodeConfig config,
            NodeServices services,
            CloseableStack parts,
            StartupProgressLogger progress,
            Purpose purpose,
            MachineListener listener)
            throws IOException, InterruptedException {
        boolean startsDomains = purpose != Purpose.INSPECT;
        Optional<String> problem = DataDirectoryValidator.findProblem(config.dataDir());
        if (problem.isPresent()) {
            throw new NodeStartException(problem.get());
        }
        MemoryTree memory = MemoryTree.ofJvm(config.values().number("memory.state-bytes"));
        Platform machine = RealPlatform.at(config.dataDir(), memory);
        Closeable lock = machine.disk().tryLock("lock");
        if (lock == null) {
            throw new NodeStartException(
                    "Another node is running on the data directory "
                            + config.dataDir()
                            + ": stop it, or give this node its own directory (--data)");
        }
        parts.add(lock);
        ClockKeeper clock =
                ClockKeeper.open(
                        machine,
                        Duration.ofSeconds(config.values().number("clock.gap-hold-seconds")));
        services.register(ClockKeeper.class, clock);
        Platform platform =
                new Platform(
                        clock.time(), machine.random(), machine.disk(), machine.threads(), memory);
        if (!NodeIdentity.exists(platform.disk())) {
            NewDirectoryMarker.write(platform.disk());
        }
        if (startsDomains && RestorePartFile.exists(platform.disk())) {
            progress.step("joining the restored cluster");
            joinAsPart(config, platform);
        }
        progress.step("reading the journal");
        SegmentedJournal journal =
                SegmentedJournal.open(config.journal().on(platform.disk().totalBytes()), platform);
        parts.add(journal);
        services.register(MemoryTree.class, memory);
        services.register(Discards.class, new Discards(platform.clock()));
        ClusterManager cluster =
                ClusterManager.open(
                        platform,
                        JoinSettings.configuredName(config),
                        VersionCommand.version(),
                        config.values().isOn("peer.enabled"),
                        PeerThreads.of(
                                config.values().intValue("threads.data-shards"),
                                config.values().intValue("threads.peer-links")),
                        memory);
        parts.add(cluster);
        clock.serve(cluster.calls());
        cluster.setZone(config.values().text("cluster.zone"));
        cluster.setRoles(RoleSettings.rolesOf(config.values()));
        cluster.link()
                .limitReplicaTransfers(config.values().number("cluster.copy-bytes-per-second"));
        services.register(PeerCalls.class, cluster.calls());
        services.register(HealthChecks.class, new HealthChecks());
        progress.step("discovering the cluster");
        RaftGroupsConfig effectiveConfig =
                cluster.join(
                        startsDomains ? JoinSettings.joinTo(config) : null,
                        startsDomains ? JoinSettings.seedNodes(config) : null,
                        JoinSettings.peerAddress(config),
                        groupsConfig(
                                RaftGroups.dataGroups(platform.disk(), config.dataGroups()),
                                journal.stats().segmentBytes()),
                        config.values().isOn("cluster.replicas"));
        if (purpose == Purpose.SERVE) {
            cluster.requireOnlyCluster();
        }
        progress.step("loading the raft snapshots");
        boolean isNew =
                RaftGroups.hasBootstrapped(platform) == null && effectiveConfig.joinInfo() == null;
        parts.add(new NodeTiering(config.values(), platform, services));
        NodeMachines machines =
                new NodeMachines(config, effectiveConfig, platform, services, cluster.machine());
        PlacementMachine placement = machines.placement;
        DataGroupsMachine dataGroups = machines.dataGroups;
        cluster.setPlacementIntent(dataGroups::view, placement);
        RaftGroups groups = machines.openGroups(journal, cluster.link(), listener);
        if (purpose == Purpose.SERVE && ArchiveSettings.isConfigured(config.values())) {
            LogArchiver.holdAllLogs(groups);
        }
        services.register(
                KeyspaceGroupProvisioner.class,
                new KeyspaceGroupProvisioner(
                        groups,
                        machines.keyspaceGroup,
                        node -> cluster.members().directoryOf(node)));
        groups.setReplicaHints(group -> dataGroups.view().hostsOf(group));
        parts.add(groups);
        if (startsDomains) {
            groups.segments().requireRoomToConvert();
        }
        parts.add(clock);
        clock.start(cluster.calls(), cluster::peerIds, groups.meta());
        cluster.connect(groups);
        groups.setCommitDelay(
                Duration.of(config.values().number("journal.commit-delay-us"), ChronoUnit.MICROS));
        groups.segments()
                .configureScrub(
                        config.values().number("disk.scrub-bytes-per-second"),
                        Duration.ofSeconds(config.values().number("disk.scrub-interval-seconds")));
        groups.start();
        NodeCore core =
                new NodeCore(
                        platform, journal, groups, services, machines.domains(), cluster, parts);
        if (startsDomains) {
            StartupGuard.runGuarded(
                    core.shutdownRequested(),
                    () -> new DomainStarter(core).start(config, placement, isNew, progress));
        }
        return core;
    }

    private static void joinAsPart(NodeConfig config, Platform platform) throws IOException {
        RaftGroupsConfig joined =
                new PartJoiner(
                                platform,
                                JoinSettings.configuredName(config),
                                VersionCommand.version())
                        .join(
                                JoinSettings.joinTo(config),
                                JoinSettings.seedNodes(config),
                                JoinSettings.peerAddress(config));
        new PartDirectory(platform, config.journal().segmentBytes()).completeJoin(joined);
    }

    static RaftGroupsConfig groupsConfig(int queueGroups, int segmentBytes) {
        RaftGroupsConfig defaults = RaftGroupsConfig.DEFAULT;
        return new RaftGroupsConfig(
                defaults.nodeId(),
                queueGroups,
                defaults.serviceGroups(),
                defaults.nodeLocalGroups(),
                // Small segments indicate that the operator wants a small journal.
                Math.min(defaults.snapshotLogBytes(), segmentBytes),
                defaults.snapshotInterval(),
                defaults.maxPendingBytes());
    }
}
