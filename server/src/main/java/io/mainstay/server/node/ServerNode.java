package io.mainstay.server.node;

import io.grpc.ServerStreamTracer;
import io.mainstay.access.api.AccessControl;
import io.mainstay.cli.BuildInfo;
import io.mainstay.cli.VersionCommand;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.table.Tables;
import io.mainstay.configuration.api.GitSource;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadContext.NodeIdentity;
import io.mainstay.head.base.LoginPolicies;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.base.NodeHeads;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.PeerNodeStats;
import io.mainstay.head.base.SettingsAdmin;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.UnavailableListeners;
import io.mainstay.head.base.UserWarningFile;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.base.traffic.TrafficMonitor;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.GuardedDownloader;
import io.mainstay.head.web.HttpEventLoops;
import io.mainstay.kernel.cluster.ClockKeeper;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ImpairmentFailover;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.VitalsMonitor;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.disk.DiskQuotaMonitor;
import io.mainstay.kernel.disk.DiskReserveMonitor;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Discards;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.server.archive.NodeArchive;
import io.mainstay.server.archive.PromotionWatch;
import io.mainstay.server.config.DrillSettings;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.TlsFileValidator;
import io.mainstay.server.controller.ClusterAdminService;
import io.mainstay.server.controller.FaultConfirmations;
import io.mainstay.server.controller.ReplacementReconciler;
import io.mainstay.server.controller.StopTurnWaiter;
import io.mainstay.server.controller.StopTurns;
import io.mainstay.server.directory.DataDirectoryDiscarder;
import io.mainstay.server.directory.DrillMarker;
import io.mainstay.server.health.ClockSkewMonitor;
import io.mainstay.server.health.ClusterFindings;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.GroupContents;
import io.mainstay.server.health.HistorySampler;
import io.mainstay.server.health.JvmMemoryProbe;
import io.mainstay.server.health.MemoryAlarm;
import io.mainstay.server.health.MemoryMonitor;
import io.mainstay.server.health.NodeCapacity;
import io.mainstay.server.health.NodeHealth;
import io.mainstay.server.health.NodeMetrics;
import io.mainstay.server.health.NodeOverview;
import io.mainstay.server.health.NodePublishAlarm;
import io.mainstay.server.health.NodeStatusProvider;
import io.mainstay.server.health.PeerNodeStatsService;
import io.mainstay.server.health.PendingPartsCheck;
import io.mainstay.server.health.ProcessProbe;
import io.mainstay.server.health.ReplicationMonitor;
import io.mainstay.server.health.ResourceAlarm;
import io.mainstay.server.health.SegmentMonitor;
import io.mainstay.server.history.NodeHistory;
import io.mainstay.server.identity.IdentityProviderStarter;
import io.mainstay.server.migrate.apply.StartupPlan;
import io.mainstay.server.objectstore.NodeTiering;
import io.mainstay.server.trace.NodeTracing;
import io.mainstay.server.traffic.ClusterTrafficCollector;
import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A running node: starts its [NodeCore] and then its heads (protocol listeners), and stops them in
/// reverse order.
public final class ServerNode implements StartedNode {

    private static final Logger LOG = LoggerFactory.getLogger(ServerNode.class);

    private final CloseableStack parts = new CloseableStack();

    private final HeadManager heads;
    private final UnavailableListeners unavailable;
    private final boolean isDrill;

    private final CompletableFuture<IOException> shutdownRequested = new CompletableFuture<>();

    /// Set once every listener is open.
    private volatile boolean hasStarted;

    private volatile @Nullable StopTurnWaiter stopTurnWaiter;

    private ServerNode(NodeConfig config) {
        isDrill = DrillMarker.exists(config.dataDir());
        heads = new HeadManager(config);
        unavailable = new UnavailableListeners(heads::endpoints);
    }

    /// Starts a node and returns when it serves clients.
    ///
    /// @throws IOException with a user-facing message, after stopping everything that was started
    public static ServerNode start(NodeConfig loaded) throws IOException {
        NodeConfig config = DrillSettings.applyIfMarked(loaded);
        ServerNode node = new ServerNode(config);
        try (StartupProgressLogger progress = new StartupProgressLogger()) {
            checkTls(config);
            LOG.info("Starting Mainstay {} on Java {}", BuildInfo.current(), Runtime.version());
            AtomicReference<String> name = new AtomicReference<>(config.nodeId());
            NodeTracing tracing = node.startTracing(config, name::get);
            NodeServices services = new NodeServices();
            if (tracing != null) {
                services.register(MessageSpanFactory.class, tracing.messageTracer());
                services.register(ServerStreamTracer.Factory.class, tracing.grpcTracer());
            }
            if (DataDirectoryDiscarder.joinsAfterRunningAlone(config)
                    && UnusedDirectoryCheck.isUnused(config)) {
                LOG.info("This node has run alone but stores nothing, so it joins as a new node");
                DataDirectoryDiscarder.discard(config);
            }
            PromotionWatch.requireNotSuperseded(config.dataDir(), config.values());
            NodeCore core = NodeCore.open(config, services, progress);
            node.parts.add(core);
            name.set(core.cluster().name());
            core.startPlacement();
            services.get(NodeTiering.class).startUploads(core.groups().clusterId());
            StartupPlan plan = StartupPlan.findPending(config);
            if (plan != null && plan.needsAdmin()) {
                AdminUserBootstrap.createForPlan(
                        plan.adminName(), services.get(AccessControl.class));
            }
            AdminUserBootstrap.createIfNeeded(config, services.get(AccessControl.class));
            NetworkExposureCheck.check(config, services.get(AccessControl.class));
            UserWarningFile.watch(
                    UserWarningFile.NO_RIGHTS_IN_HOME,
                    services.get(AccessControl.class),
                    core.platform());
            UserWarningFile.watch(
                    UserWarningFile.OPEN_NETWORKS,
                    services.get(AccessControl.class),
                    core.platform());
            UserWarningFile.watch(
                    UserWarningFile.WEAK_PASSWORDS,
                    services.get(AccessControl.class),
                    core.platform());
            progress.step(() -> "opening ports; already open: " + node.addresses().keySet());
            AdvertisedAddress advertised = AdvertisedAddress.ofNode(config.values());
            MemberListeners listeners =
                    new MemberListeners(
                            core.cluster(),
                            core.groups().nodeId(),
                            config.bind(),
                            advertised == null ? null : advertised.host());
            services.register(ClusterListeners.class, listeners);
            SettingsAdminService settings =
                    new SettingsAdminService(core, config.values().settings());
            services.register(SettingsAdmin.class, settings);
            if (plan != null) {
                node.heads.deferConfiguration();
            }
            node.startHeads(config, core, tracing);
            SettingsUpdater updater = new SettingsUpdater(config.values(), core, node.heads);
            node.parts.add(updater);
            settings.onStarted(updater);
            if (plan == null) {
                core.domains().forEach(Domain::onListening);
            }
            core.cluster().onStarted(listeners.published(node.addresses()));
            node.watchAddresses(bound -> core.cluster().setListeners(listeners.published(bound)));
            core.shutdownRequested().thenAccept(node.shutdownRequested::complete);
            if (plan != null) {
                progress.step(() -> "applying the migration plan");
                plan.apply(
                        node.addresses(),
                        services.get(AccessControl.class),
                        services.get(Tables.class));
                node.heads.startDeferred();
                core.domains().forEach(Domain::onListening);
                services.find(GitSource.class).ifPresent(StartupPlan::awaitMirror);
            }
            node.hasStarted = true;
            LOG.info("node {} is ready: {}", core.cluster().name(), node.addresses());
            return node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private static void checkTls(NodeConfig config) throws NodeStartException {
        Optional<String> problem = TlsFileValidator.findProblem(config);
        if (problem.isPresent()) {
            throw new NodeStartException(problem.get());
        }
    }

    /// Tracing is closed last, so that the other components are traced until they stop.
    private @Nullable NodeTracing startTracing(NodeConfig config, Supplier<String> name) {
        NodeConfig.Traces traces = config.traces();
        if (traces == null) {
            return null;
        }
        NodeTracing tracing =
                NodeTracing.start(
                        traces.endpoint(),
                        traces.ratio(),
                        traces.maxSpans(),
                        name,
                        VersionCommand.version());
        parts.add(tracing);
        return tracing;
    }

    private void startHeads(NodeConfig config, NodeCore core, @Nullable NodeTracing tracing)
            throws IOException {
        NodeMetrics metrics =
                new NodeMetrics(
                        core.groups(),
                        core.journal(),
                        core.platform().memory(),
                        config.values().intValue("metrics.max-series"));
        parts.add(metrics);
        SegmentMonitor.register(
                core.groups().segments()::stats, metrics, core.services().get(HealthChecks.class));
        core.services()
                .get(HealthChecks.class)
                .addNodeCheck(
                        "copy-blocked",
                        "Corrupt messages keep a raft group from being copied to another node",
                        "Start the group's other replicas, delete the messages, or run 'mainstay cluster accept-damage GROUP'.",
                        core.groups().segments()::blockedTransfers);
        core.services().register(UnavailableListeners.class, unavailable);
        unavailable.registerCheck(core.services().get(HealthChecks.class));
        PendingPartsCheck.register(
                core.services().get(HealthChecks.class), core.cluster(), core.groups().meta());
        core.domains().forEach(domain -> domain.registerMetrics(metrics));
        core.services().get(Discards.class).registerMetrics(metrics);
        core.services().get(TieredStorage.class).registerMetrics(metrics);
        if (tracing != null) {
            metrics.registerTracing(tracing);
        }
        FeatureEventLoops httpLoops =
                new FeatureEventLoops(
                        () ->
                                HttpEventLoops.start(
                                        config.bind(),
                                        tracing == null ? null : tracing.requestTracer()));
        parts.add(httpLoops);
        ResourceAlarm alarm =
                new ResourceAlarm(
                        core.journal()::isFull,
                        () -> DiskLimits.checkReserve(core),
                        new MemoryAlarm(
                                new JvmMemoryProbe(),
                                config.memoryWatermarkPercent(),
                                core.platform().clock()),
                        core.platform().threads());
        parts.add(alarm);
        metrics.registerAlarm(alarm);
        DiskLimits.registerMonitoring(core, metrics);
        MemoryTree tree = core.services().get(MemoryTree.class);
        core.services()
                .get(ServiceRuntime.class)
                .every(
                        ServiceRuntime.TICK,
                        () -> tree.pools().onDirectMeasured(alarm.memory().directBytes()));
        MemoryMonitor memory = new MemoryMonitor(tree, alarm.memory()::usedBytes);
        memory.register(metrics, core.services().get(HealthChecks.class));
        TrafficMonitor traffic =
                new TrafficMonitor(core.platform().clock(), core.platform().memory(), metrics);
        VitalsMonitor vitals = startVitalsMonitor(core, alarm, traffic);
        NodeServices services = core.services();
        ReplicationMonitor replication =
                new ReplicationMonitor(
                        services.get(GroupDirectory.class),
                        services.get(DataGroupsMachine.class)::view,
                        node -> node == core.groups().nodeId() || core.cluster().isReachable(node),
                        core.cluster()::members,
                        GroupContents.of(services));
        services.register(ReplicationMonitor.class, replication);
        replication.registerMetrics(metrics);
        NodeHistory history = NodeHistory.open(core.platform().disk(), core.platform().clock());
        parts.add(history);
        HistorySampler sampler =
                new HistorySampler(history, core, services.get(MessagingTotals.class), alarm);
        parts.add(sampler);
        NodeBackups backups = new NodeBackups(config, core, parts);
        NodeArchive archive =
                backups.startArchive(
                        metrics,
                        reason -> shutdownRequested.complete(new NodeStartException(reason)));
        ClusterStatusCollector collector =
                new ClusterStatusCollector(
                        core.cluster(),
                        core.groups(),
                        core.platform(),
                        core.cluster().name(),
                        () ->
                                NodeCapacity.of(
                                        core.platform().disk(),
                                        core.journal(),
                                        core.groups().segments().bytes(),
                                        config.values().isOn("cluster.replicas")),
                        vitals::impairedNodes,
                        replication::intent);
        ClockSkewMonitor clockSkew = new ClockSkewMonitor(core.cluster(), collector);
        services.get(ServiceRuntime.class).every(ClockSkewMonitor.CHECK_INTERVAL, clockSkew::check);
        NodeHealth health =
                createHealth(
                        config,
                        core,
                        alarm,
                        vitals,
                        () -> notes(sampler, core, archive),
                        clockSkew::skewMessage,
                        backups.startScheduler());
        parts.add(
                core.platform()
                        .threads()
                        .every("mainstay-health", ClusterFindings.TICK, health::tick));
        metrics.registerNode(health, core);
        NodeOverview overview =
                new NodeOverview(
                        core.cluster().name(),
                        BuildInfo.current(),
                        core.groups(),
                        core.journal(),
                        core.domains(),
                        this::addresses,
                        health::report,
                        memory,
                        core.platform().clock());
        services.register(
                PublishAlarm.class,
                new NodePublishAlarm(
                        alarm,
                        services.get(DiskQuotaMonitor.class),
                        services.get(DiskReserveMonitor.class)));
        startController(config, core, collector);
        services.register(
                NodeStatus.class,
                new NodeStatusProvider(
                        core,
                        () -> hasStarted,
                        overview,
                        history,
                        metrics,
                        alarm,
                        vitals,
                        core.journal().messageWatermarkBytes(),
                        new ProcessProbe(core.journal(), new JvmMemoryProbe()),
                        health));
        services.register(
                PeerNodeStats.class,
                new PeerNodeStatsService(
                        core,
                        core.cluster().name(),
                        config.values().number("amqp.max-connections")));
        services.register(NodeBackup.class, backups.writer());
        services.register(FeatureEventLoops.class, httpLoops);
        ClusterTrafficCollector.start(services, core.cluster().name(), traffic);
        registerOutboundServices(config, core, httpLoops.of(FeatureEventLoops.Feature.ADMIN));
        services.register(NodeHeads.class, heads);
        heads.start(
                new HeadContext(
                        config.values(),
                        new NodeIdentity(
                                core.cluster().name(),
                                core.groups().clusterId(),
                                VersionCommand.version()),
                        config.bind(),
                        !config.isExposed(),
                        config.tls(),
                        core.platform(),
                        new LoginPolicies(
                                config.values(), services, core.platform().clock(), metrics),
                        services,
                        heads::endpoints,
                        metrics,
                        parts::add),
                parts);
        vitals.onStarted();
    }

    private void registerOutboundServices(NodeConfig config, NodeCore core, Vertx vertx)
            throws IOException {
        core.services().register(OutboundPolicy.class, outboundPolicy(config, _ -> true));
        // An issuer's keys may be served through a route of the gateway.
        OutboundPolicy forKeys = outboundPolicy(config, own -> !own.id().startsWith("gateway"));
        core.services()
                .register(
                        JwksCache.class,
                        JwksCache.of(new GuardedDownloader(vertx, forKeys), core.platform()));
        new IdentityProviderStarter(config.values(), core.services(), core.platform(), forKeys)
                .start(vertx);
    }

    /// @param isProtected selects the node's own listeners that must not be called
    private OutboundPolicy outboundPolicy(NodeConfig config, Predicate<Endpoint> isProtected) {
        if (isDrill) {
            return OutboundPolicy.denyAll("this node is a drill, and makes no outgoing calls");
        }
        return OutboundPolicy.of(
                config.values().list(OutboundPolicy.ALLOW_LIST.key()),
                !config.isExposed(),
                port ->
                        heads.endpoints().stream()
                                .anyMatch(own -> own.port() == port && isProtected.test(own)));
    }

    /// Watches the resources of all nodes, and keeps leadership off those that are impaired.
    /// Disconnects the clients during an outage.
    private VitalsMonitor startVitalsMonitor(
            NodeCore core, ResourceAlarm alarm, TrafficMonitor traffic) {
        ClusterManager cluster = core.cluster();
        Clock clock = core.platform().clock();
        VitalsMonitor vitals =
                new VitalsMonitor(
                        core.groups(),
                        cluster.calls(),
                        cluster.link()::peers,
                        new VitalsMonitor.Resources(
                                alarm::isDiskLow,
                                alarm.memory()::isLow,
                                core::hasReplicaFault,
                                core.journal()::stats),
                        cluster.outages(),
                        clock);
        cluster.setLeaderFitness(vitals);
        ImpairmentFailover failover = new ImpairmentFailover(core.groups(), cluster, vitals, clock);
        Runnable tick =
                () -> {
                    vitals.tick();
                    failover.tick();
                    traffic.rejectClientsOf(heads.protocolsClosedBy(core.outage()));
                };
        parts.add(core.platform().threads().every("mainstay-vitals", VitalsMonitor.TICK, tick));
        return vitals;
    }

    /// Sets up the cluster operations of the admin API, and the reconciler that carries them out.
    private void startController(
            NodeConfig config, NodeCore core, ClusterStatusCollector collector) {
        NodeServices services = core.services();
        PlacementMachine placement = services.get(PlacementMachine.class);
        GroupContents contents = GroupContents.of(services);
        services.register(
                ClusterAdmin.Confirmations.class,
                new FaultConfirmations(
                        services.get(PeerRpc.class),
                        core.groups().segments(),
                        services.get(ClockKeeper.class).time().retention()));
        StopTurns stopTurns =
                new StopTurns(
                        services.get(PeerRpc.class),
                        collector::collect,
                        placement,
                        () -> hasStarted && core.isReady());
        services.get(ServiceRuntime.class).every(ServiceRuntime.TICK, stopTurns::tick);
        stopTurnWaiter =
                new StopTurnWaiter(
                        stopTurns,
                        Duration.ofMillis(config.values().number("cluster.stop-wait-ms")),
                        core.platform().clock());
        services.register(
                ClusterAdmin.class,
                new ClusterAdminService(
                        core.cluster(),
                        core.groups(),
                        placement,
                        collector,
                        JoinSettings.peerAddress(config),
                        !config.isExposed(),
                        contents,
                        services.get(GroupDirectory.class),
                        services.get(PlacementService.class),
                        stopTurns));
        ReplacementReconciler replacements =
                new ReplacementReconciler(core.cluster(), core.groups(), collector, contents);
        parts.add(
                core.platform()
                        .threads()
                        .every(
                                "mainstay-replacements",
                                ReplacementReconciler.TICK_INTERVAL,
                                replacements::tick));
    }

    private static NodeHealth createHealth(
            NodeConfig config,
            NodeCore core,
            ResourceAlarm alarm,
            VitalsMonitor vitals,
            Supplier<List<String>> notes,
            Supplier<String> clockSkew,
            Supplier<String> backupFailure) {
        TlsKeyFiles tls = config.tls();
        return new NodeHealth(
                core.groups(),
                core.cluster(),
                core.journal(),
                core.services().get(ServiceRegistry.class),
                alarm,
                vitals,
                core.services().get(ReplicationMonitor.class),
                new ClusterFindings(
                        core.services().get(HealthChecks.class),
                        core.services().get(PeerRpc.class),
                        core.platform().clock()),
                config.values().isOn("transactions.pause-outgoing-calls")
                        && !core.cluster().isDrill(),
                clockSkew,
                backupFailure,
                core.services().get(TieredStorage.class)::problem,
                core::isReady,
                notes,
                tls == null ? null : TlsFileValidator.followExpiry(tls).orElse(null),
                core.platform().clock());
    }

    private static List<String> notes(
            HistorySampler sampler, NodeCore core, @Nullable NodeArchive archive) {
        List<String> notes = new ArrayList<>(sampler.notes());
        core.services()
                .get(ClockKeeper.class)
                .time()
                .retention()
                .describeGap()
                .ifPresent(notes::add);
        if (core.cluster().isDrill()) {
            notes.addFirst(DrillSettings.NOTICE);
        }
        if (archive != null) {
            notes.add(archive.describe());
        }
        return notes;
    }

    @Override
    public Map<String, String> addresses() {
        return heads.addresses();
    }

    @Override
    public List<String> listenerFailures() {
        return Stream.concat(
                        Stream.of(DrillSettings.NOTICE + ".").filter(_ -> isDrill),
                        unavailable.current().stream()
                                .map(failure -> String.valueOf(failure.getMessage())))
                .toList();
    }

    @Override
    public void watchAddresses(Consumer<Map<String, String>> listener) {
        heads.watchAddresses(listener);
    }

    @Override
    public CompletableFuture<IOException> shutdownRequested() {
        return shutdownRequested;
    }

    @Override
    public void awaitStopTurn() {
        if (stopTurnWaiter instanceof StopTurnWaiter waiter) {
            waiter.await(shutdownRequested);
        }
    }

    /// Stops the heads first, so that no client gets a response that the journal does not back.
    /// Idempotent.
    @Override
    public void close() {
        parts.close();
    }
}
