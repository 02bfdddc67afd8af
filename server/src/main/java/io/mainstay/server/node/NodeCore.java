package io.mainstay.server.node;

import io.mainstay.cli.VersionCommand;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeServices;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.cluster.AdvertisedPeerAddress;
import io.mainstay.kernel.cluster.ClockKeeper;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.JoinTarget;
import io.mainstay.kernel.cluster.MetaBootstrap;
import io.mainstay.kernel.cluster.PartJoiner;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.RestorePartFile;
import io.mainstay.kernel.cluster.SeedNodes;
import io.mainstay.kernel.controller.PlacementConfig;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.kernel.peer.PeerThreads;
import io.mainstay.kernel.placement.AssignedGroupProvisioner;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupProvisioner;
import io.mainstay.kernel.placement.KeyspaceGroupMachine;
import io.mainstay.kernel.placement.KeyspaceGroupProvisioner;
import io.mainstay.kernel.recovery.PartDirectory;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.PeerRpcTransport;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Discards;
import io.mainstay.platform.Platform;
import io.mainstay.platform.TimerService;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.RoleSettings;
import io.mainstay.server.directory.RestoreMarker;
import io.mainstay.server.health.MonitoredNode;
import io.mainstay.server.objectstore.NodeTiering;
import io.mainstay.server.upgrade.DirectoryFormatMarker;
import io.mainstay.server.upgrade.FormatLevelRaiser;
import io.mainstay.server.upgrade.NewDirectoryMarker;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/// A node without its heads (protocol listeners): the locked data directory, the journal, the raft
/// groups and the domains (feature modules), all ready. It is not reachable from outside the
/// process, and no lease expires before the domains are [opened][Domain#onListening].
///
/// @param services the services that the domains provide
/// @param domains in start order
/// @param cluster this node's cluster membership
/// @param parts the resources to close, in reverse order
public record NodeCore(
        Platform platform,
        SegmentedJournal journal,
        RaftGroups groups,
        NodeServices services,
        List<Domain> domains,
        ClusterManager cluster,
        CloseableStack parts)
        implements MonitoredNode, AutoCloseable {

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final int DEFAULT_PEER_PORT = 7000;
    private static final Duration LEADER_TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    private enum Purpose {
        SERVE,
        /// Starts the domains for a command that opens no client port.
        TRIAL,
        /// Starts only the raft groups.
        INSPECT
    }

    /// Receives the state machines of a replica before they have any state.
    interface MachineListener {
        MachineListener NONE = (_, _) -> {};

        void onCreated(GroupInfo group, List<StateMachine<?, ?>> machines);
    }

    /// Opens or creates the data directory. Returns when every previously acknowledged change is
    /// visible again.
    ///
    /// @throws IOException with a user-facing message, after closing everything that was opened
    static NodeCore open(NodeConfig config) throws IOException {
        return open(config, new NodeServices());
    }

    /// Like [#open(NodeConfig)], with the services that the node itself provides to its domains.
    static NodeCore open(NodeConfig config, NodeServices services) throws IOException {
        try (StartupProgressLogger progress = new StartupProgressLogger()) {
            return open(config, services, progress, Purpose.TRIAL, MachineListener.NONE);
        }
    }

    /// Like [#open(NodeConfig, Services)], for a node that will serve clients.
    ///
    /// @param progress receives the startup steps
    static NodeCore open(NodeConfig config, NodeServices services, StartupProgressLogger progress)
            throws IOException {
        return open(config, services, progress, Purpose.SERVE, MachineListener.NONE);
    }

    /// Starts only the raft groups, without waiting for them or joining a cluster.
    static NodeCore openWithoutDomains(NodeConfig config, MachineListener listener)
            throws IOException {
        try (StartupProgressLogger progress = new StartupProgressLogger()) {
            return open(config, new NodeServices(), progress, Purpose.INSPECT, listener);
        }
    }

    private static NodeCore open(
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
                SegmentedJournal.open(
                        new JournalConfig(
                                config.journal().segmentBytes(), config.journal().watermarkBytes()),
                        platform);
        parts.add(journal);
        services.register(MemoryTree.class, memory);
        services.register(Discards.class, new Discards(platform.clock()));
        ClusterManager cluster =
                ClusterManager.open(
                        platform,
                        configuredName(config),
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
                        startsDomains ? joinTo(config) : null,
                        startsDomains ? seedNodes(config) : null,
                        peerAddress(config),
                        groupsConfig(
                                RaftGroups.dataGroups(platform.disk(), config.dataGroups()),
                                journal.stats().segmentBytes()),
                        config.values().isOn("cluster.replicas"));
        if (purpose == Purpose.SERVE) {
            cluster.requireOnlyCluster();
        }
        progress.step("loading the raft snapshots");
        PlacementMachine placement =
                new PlacementMachine(
                        Placement.initial(
                                effectiveConfig.dataGroups(), effectiveConfig.serviceGroups()));
        DataGroupsMachine dataGroups =
                new DataGroupsMachine(() -> placement.applied().queues().groups());
        services.register(DataGroupsMachine.class, dataGroups);
        cluster.machine().setDataGroups(dataGroups::applied);
        cluster.setPlacementIntent(dataGroups::view);
        boolean isNew =
                RaftGroups.hasBootstrapped(platform) == null && effectiveConfig.joinInfo() == null;
        parts.add(new NodeTiering(config.values(), platform, services));
        TieredStorage tiers = services.get(TieredStorage.class);
        KeyspaceGroupMachine keyspaceGroup = new KeyspaceGroupMachine();
        AtomicReference<RaftGroups> opened = new AtomicReference<>();
        DomainContext context =
                new DomainContext(
                        config.values(), platform, services, placement, dataGroups, opened::get);
        List<Domain> domains = new ArrayList<>();
        for (DomainFactory factory : config.modules().domains()) {
            domains.add(factory.open(context));
        }
        List<StateMachine<?, ?>> kernelMachines =
                List.of(placement, cluster.machine(), dataGroups, keyspaceGroup);
        RaftGroups groups =
                RaftGroups.open(
                        effectiveConfig,
                        platform,
                        journal,
                        group -> {
                            List<StateMachine<?, ?>> all =
                                    tiers.withCatalog(
                                            group, machines(group, kernelMachines, domains));
                            listener.onCreated(group, all);
                            return all;
                        },
                        movedState(domains),
                        cluster.link());
        opened.set(groups);
        services.register(
                KeyspaceGroupProvisioner.class,
                new KeyspaceGroupProvisioner(
                        groups, keyspaceGroup, node -> cluster.members().directoryOf(node)));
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
                        platform, journal, groups, services, List.copyOf(domains), cluster, parts);
        if (startsDomains) {
            StartupRemovalGuard.runGuarded(
                    cluster.removed(), () -> core.startDomains(config, placement, isNew, progress));
        }
        return core;
    }

    /// Waits until the raft groups are in service, and starts the domains.
    private void startDomains(
            NodeConfig config,
            PlacementMachine placement,
            boolean isNew,
            StartupProgressLogger progress)
            throws IOException, InterruptedException {
        StartupReadiness readiness = new StartupReadiness(groups, cluster, this::isEssential);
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
        new FormatLevelRaiser(cluster, groups.meta(), placement, VersionCommand.version()).raise();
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
        parts.add(marker);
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
        for (Domain domain : domains) {
            progress.step("starting " + domain.name());
            parts.add(domain);
            domain.start(groups);
        }
        parts.add(runtime);
        runtime.start(platform.threads());
        if (isNew) {
            for (Domain domain : domains) {
                domain.afterBootstrap();
            }
        }
        RestoreMarker.complete(platform.disk(), domains);
        parts.add(() -> transferLeadership(groups));
    }

    /// Starts placing replicas, which a trial start does not.
    void startPlacement() {
        PlacementService service = services.get(PlacementService.class);
        parts.add(service);
        service.start(platform.threads());
    }

    private void registerPlacementService(NodeConfig config, GroupDirectory directory) {
        SettingValues settings = config.values();
        DataGroupsMachine dataGroups = services.get(DataGroupsMachine.class);
        PlacementService service =
                new PlacementService(
                        groups,
                        dataGroups::view,
                        new NodeClusterProbe(cluster, directory, config.journal().watermarkBytes()),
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

    private static List<StateMachine<?, ?>> machines(
            GroupInfo group, List<StateMachine<?, ?>> kernelMachines, List<Domain> domains) {
        List<StateMachine<?, ?>> machines = new ArrayList<>();
        if (group.kind() == GroupKind.META) {
            machines.addAll(kernelMachines);
        }
        domains.forEach(domain -> machines.addAll(domain.machines(group)));
        return machines;
    }

    private static StateMigration movedState(List<Domain> domains) {
        List<StateMigration> all = domains.stream().map(Domain::movedState).toList();
        return new StateMigration() {
            @Override
            public List<StateMachine<?, ?>> sources(GroupInfo group) {
                return each(moved -> moved.sources(group));
            }

            @Override
            public List<StateMachine<?, ?>> targets(GroupInfo group) {
                return each(moved -> moved.targets(group));
            }

            private List<StateMachine<?, ?>> each(
                    Function<StateMigration, List<StateMachine<?, ?>>> machines) {
                return all.stream().flatMap(moved -> machines.apply(moved).stream()).toList();
            }
        };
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

    private static void joinAsPart(NodeConfig config, Platform platform) throws IOException {
        RaftGroupsConfig joined =
                new PartJoiner(platform, configuredName(config), VersionCommand.version())
                        .join(joinTo(config), seedNodes(config), peerAddress(config));
        new PartDirectory(platform, config.journal().segmentBytes()).completeJoin(joined);
    }

    private static String configuredName(NodeConfig config) {
        return config.values().isExplicitlySet("node.id") ? config.nodeId() : "";
    }

    private static @Nullable SeedNodes seedNodes(NodeConfig config) throws IOException {
        return SeedNodes.of(
                config.values().list("cluster.nodes"),
                config.values().text("cluster.secret"),
                peerAddress(config),
                DEFAULT_PEER_PORT);
    }

    private static @Nullable JoinTarget joinTo(NodeConfig config) throws IOException {
        String address = config.values().text("cluster.join");
        String token = config.values().text("cluster.token");
        if (address.isEmpty()) {
            return null;
        }
        if (token.isEmpty()) {
            throw new NodeStartException(
                    "Joining a cluster requires a token: run 'mainstay cluster invite' on one of its nodes to print the full command");
        }
        return new JoinTarget(
                new AdvertisedPeerAddress("", DEFAULT_PEER_PORT).withDefaultPort(address), token);
    }

    /// Returns the address at which other nodes reach this one.
    static AdvertisedPeerAddress peerAddress(NodeConfig config) {
        return new AdvertisedPeerAddress(
                config.values().text("cluster.address"), config.values().intValue("peer.port"));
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

    private static RaftGroupsConfig groupsConfig(int queueGroups, int segmentBytes) {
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

    /// Whether the node is of no use while this replica has no leader. That is not so for a data group
    /// that is moving, or that only some of the nodes host, nor for the keyspace.
    private boolean isEssential(RaftGroup replica) {
        if (!replica.info().isPlaced()) {
            return replica.info().kind() != GroupKind.KEYSPACE;
        }
        DataGroup group = services.get(DataGroupsMachine.class).view().find(replica.id());
        if (group == null || !group.isActive() || !replica.info().isData()) {
            return false;
        }
        Set<Integer> members = cluster.members().byNode().keySet();
        return !group.isAdopted() || (!group.moving() && group.replicas().containsAll(members));
    }

    /// Whether the node serves clients: every essential raft group has a leader, on any node,
    /// and the journal accepts writes.
    @Override
    public boolean isReady() {
        return !journal.hasFailed()
                && groups.hosted().stream()
                        .filter(this::isEssential)
                        .allMatch(
                                group ->
                                        group.status().role().hasLeader()
                                                && (group.info().isPlaced()
                                                        || !group.isOutdated()));
    }

    @Override
    public void close() {
        parts.close();
    }
}
