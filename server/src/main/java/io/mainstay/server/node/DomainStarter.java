package io.mainstay.server.node;

import io.mainstay.cli.VersionCommand;
import io.mainstay.common.NodeServices;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.cluster.ClockKeeper;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.MetaBootstrap;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.controller.PlacementConfig;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.disk.DiskReserveMonitor;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.placement.AssignedGroupProvisioner;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupProvisioner;
import io.mainstay.kernel.placement.KeyspaceGroupProvisioner;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.PeerRpcTransport;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Platform;
import io.mainstay.platform.TimerService;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.directory.RestoreMarker;
import io.mainstay.server.upgrade.DirectoryFormatMarker;
import io.mainstay.server.upgrade.FormatLevelRaiser;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Takes a node from started raft groups to started domains.
final class DomainStarter {

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration LEADER_TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    private final NodeCore core;
    private final Platform platform;
    private final RaftGroups groups;
    private final NodeServices services;
    private final ClusterManager cluster;

    DomainStarter(NodeCore core) {
        this.core = core;
        this.platform = core.platform();
        this.groups = core.groups();
        this.services = core.services();
        this.cluster = core.cluster();
    }

    /// Waits until the raft groups are in service, and starts the domains.
    void start(
            NodeConfig config,
            PlacementMachine placement,
            boolean isNew,
            StartupProgressLogger progress)
            throws IOException, InterruptedException {
        StartupReadiness readiness = new StartupReadiness(groups, cluster, core::isEssential);
        progress.step(readiness::describeWait);
        if (!readiness.await(READY_TIMEOUT)) {
            String newer = groups.newerFormatError();
            if (newer != null) {
                throw new NodeStartException(
                        "The data directory was used by a later release of Mainstay%s: start that release (%s)"
                                .formatted(placement.placement().requiredReleaseSuffix(), newer));
            }
            throw new NodeStartException(
                    "The raft groups are not ready and made no progress for "
                            + READY_TIMEOUT.toSeconds()
                            + " s: see the log");
        }
        progress.step("comparing the clocks");
        services.get(ClockKeeper.class).awaitTrusted();
        progress.step("waiting for the cluster bootstrap");
        bootstrapCluster(
                groups.meta(),
                placement,
                isNew
                        ? Math.max(1, config.values().intValue("cluster.min-replication-factor"))
                        : 0);
        progress.step("raising the format level");
        new FormatLevelRaiser(cluster, groups.meta(), placement, VersionCommand.version())
                .raise(RestoreMarker.exists(platform.disk()));
        groups.limitFormatLevel(placement::formatLevel);
        services.register(ClusterManager.class, cluster);
        services.register(PlacementMachine.class, placement);
        services.register(
                PeerRpc.class,
                new PeerRpc(
                        new PeerRpcTransport(
                                cluster.calls(),
                                CallKind.RPC,
                                groups.nodeId(),
                                () -> cluster.members().byNode().keySet())));
        GroupDirectory directory =
                new GroupDirectory(
                        services.get(PeerRpc.class),
                        platform.clock(),
                        platform.disk(),
                        cluster::isReachable);
        groups.addReplicaListener(directory);
        services.register(GroupDirectory.class, directory);
        registerPlacementService(config, directory);
        ServiceRuntime runtime =
                new ServiceRuntime(
                        groups::addReplicaListener,
                        () -> placement.placement().queues().groups(),
                        services.get(PeerRpc.class),
                        platform.clock());
        services.register(ServiceRuntime.class, runtime);
        services.register(TimerService.class, runtime.timers());
        runtime.every(ServiceRuntime.TICK, services.get(MemoryTree.class)::maintain);
        runtime.every(ServiceRuntime.TICK, directory::tick);
        runtime.useDirectory(directory::leader);
        ClusterClock clusterClock = new ClusterClock(platform.clock(), services.get(PeerRpc.class));
        runtime.every(ServiceRuntime.TICK, clusterClock::tick);
        services.register(ClusterClock.class, clusterClock);
        DirectoryFormatMarker marker =
                new DirectoryFormatMarker(platform, () -> placement.placement().level());
        core.parts().add(marker);
        marker.markIfDue();
        runtime.every(ServiceRuntime.TICK, marker::tick);
        KeyspaceGroupProvisioner keyspace = services.get(KeyspaceGroupProvisioner.class);
        keyspace.reconcile().join();
        runtime.every(
                ServiceRuntime.TICK,
                () -> {
                    var _ = keyspace.reconcile();
                });
        services.get(TieredStorage.class).start(runtime);
        services.register(CommitGate.class, new CommitGate());
        RestoreMarker.prepareGroups(platform.disk(), groups.hosted(), core.domains());
        DiskLimits.register(core);
        for (Domain domain : core.domains()) {
            progress.step("starting " + domain.name());
            core.parts().add(domain);
            domain.start(groups);
        }
        core.parts().add(runtime);
        runtime.start(platform.threads());
        if (isNew) {
            for (Domain domain : core.domains()) {
                domain.afterBootstrap();
            }
        }
        RestoreMarker.complete(platform.disk(), core.domains());
        core.parts().add(() -> transferLeadership(groups));
    }

    private void registerPlacementService(NodeConfig config, GroupDirectory directory) {
        SettingValues settings = config.values();
        DataGroupsMachine dataGroups = services.get(DataGroupsMachine.class);
        PlacementService service =
                new PlacementService(
                        groups,
                        dataGroups::view,
                        new NodeClusterProbe(
                                cluster,
                                services.get(PlacementMachine.class),
                                directory,
                                config.journal(),
                                node ->
                                        services.find(DiskReserveMonitor.class)
                                                .filter(reserve -> reserve.isLow(node))
                                                .isPresent()),
                        new PlacementConfig(
                                settings.isOn("cluster.replicas"),
                                settings.intValue("cluster.min-replication-factor"),
                                settings.isOn("cluster.auto-balance"),
                                settings.intValue("cluster.max-moves-per-node"),
                                Duration.ofMillis(settings.number("cluster.rebuild-after-ms")),
                                PlacementConfig.DEFAULT_CANCEL_AFTER,
                                PlacementConfig.DEFAULT_BALANCE_AFTER),
                        platform.clock());
        dataGroups.addListener(service::wakeUp);
        cluster.setDeadNodes(service::deadNodes);
        cluster.machine().addListener(service::wakeUp);
        services.register(PlacementService.class, service);
        services.register(GroupProvisioner.class, service);
        services.register(AssignedGroupProvisioner.class, service);
    }

    private static void bootstrapCluster(RaftGroup meta, PlacementMachine placement, int minFactor)
            throws IOException, InterruptedException {
        try {
            ProposalOutcome outcome =
                    MetaBootstrap.bootstrap(meta, placement, VersionCommand.version(), minFactor)
                            .get(READY_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (!placement.isBootstrapped()) {
                throw new NodeStartException("Cluster bootstrap failed: " + outcome);
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new NodeStartException("Cluster bootstrap failed: " + e, e);
        }
    }

    /// Transfers leadership before this node stops, so that a planned shutdown does not act like a
    /// failure.
    private static void transferLeadership(RaftGroups groups) {
        try {
            groups.resignAll(LEADER_TRANSFER_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
