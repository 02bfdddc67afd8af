package io.mainstay.server.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.cli.BuildInfo;
import io.mainstay.cli.VersionCommand;
import io.mainstay.common.NodeServices;
import io.mainstay.head.base.AccessAuthenticator;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadContext.NodeIdentity;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.web.HttpEventLoops;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ImpairmentFailover;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.VitalsMonitor;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.server.backup.BackupMaker;
import io.mainstay.server.backup.BackupSchedule;
import io.mainstay.server.command.StartedNode;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.TlsFiles;
import io.mainstay.server.history.History;
import io.mainstay.server.trace.Tracing;
import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// One running node: its [Core], then its heads, ended in the reverse order.
public final class Node implements StartedNode {

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final Parts parts = new Parts();

    private final Heads heads = new Heads();

    private final CompletableFuture<String> mustEnd = new CompletableFuture<>();

    private final CompletableFuture<String> startsAnew = new CompletableFuture<>();

    private Node() {}

    /// Starts a node; returns when its clients are served.
    ///
    /// @throws IOException with a sentence for people; everything that was started is ended again
    public static Node start(NodeConfig config) throws IOException {
        Node node = new Node();
        try (StartWatch watch = new StartWatch()) {
            checkTls(config);
            LOG.info("Mainstay {} starts on Java {}", BuildInfo.present(), Runtime.version());
            Tracing tracing = node.tracing(config);
            NodeServices services = new NodeServices();
            if (tracing != null) {
                services.register(MessageSpanFactory.class, tracing.messages());
            }
            Core core = Core.open(config, services, watch);
            node.parts.add(core);
            FirstUser.ifNeeded(config, services.get(AccessControl.class));
            OpenNetwork.check(config, services.get(AccessControl.class));
            watch.step(() -> "opens its ports; open are " + node.addresses().keySet());
            node.heads(config, core, tracing);
            core.domains().forEach(Domain::onListening);
            core.cluster().onStarted(node.addresses());
            core.cluster().removed().thenAccept(node.mustEnd::complete);
            LOG.info("node {} is ready: {}", config.nodeId(), node.addresses());
            return node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private static void checkTls(NodeConfig config) throws NodeStartException {
        Optional<String> objection = TlsFiles.objection(config);
        if (objection.isPresent()) {
            throw new NodeStartException(objection.get());
        }
    }

    /// Ended last: what the others do is told until then.
    private @Nullable Tracing tracing(NodeConfig config) {
        NodeConfig.Traces wanted = config.traces();
        if (wanted == null) {
            return null;
        }
        Tracing tracing =
                Tracing.start(
                        wanted.endpoint(),
                        wanted.ratio(),
                        wanted.maxSpans(),
                        config.nodeId(),
                        VersionCommand.version());
        parts.add(tracing);
        return tracing;
    }

    private void heads(NodeConfig config, Core core, @Nullable Tracing tracing) throws IOException {
        NodeMetrics metrics = new NodeMetrics(core.groups(), core.journal());
        parts.add(metrics);
        core.domains().forEach(domain -> domain.registerMetrics(metrics));
        if (tracing != null) {
            metrics.tracing(tracing);
        }
        Vertx vertx = tracing == null ? HttpEventLoops.start() : HttpEventLoops.start(tracing.requests());
        parts.add(() -> vertx.close().toCompletionStage().toCompletableFuture().join());
        ResourceAlarm alarm =
                new ResourceAlarm(
                        core.journal()::isFull,
                        core.groups()::isQuorumDiskLow,
                        new MemoryAlarm(
                                new JvmMemory(),
                                config.memoryWatermarkPercent(),
                                core.platform().clock()),
                        core.platform().threads());
        parts.add(alarm);
        metrics.alarm(alarm);
        VitalsMonitor vitals = vitals(core, alarm);
        NodeServices services = core.services();
        History history = History.open(core.platform().disk(), core.platform().clock());
        parts.add(history);
        HistorySampler sampler =
                new HistorySampler(history, core, services.get(MessagingTotals.class), alarm);
        parts.add(sampler);
        BackupMaker maker =
                new BackupMaker(
                        config.dataDir(),
                        config.nodeId(),
                        VersionCommand.version(),
                        core.groups(),
                        core.journal(),
                        core.platform());
        Pictures pictures =
                new Pictures(
                        core.cluster(),
                        core.groups(),
                        core.platform().clock(),
                        config.nodeId(),
                        () ->
                                Room.of(
                                        core.platform().disk(),
                                        core.journal(),
                                        config.values().isOn("cluster.replicas")),
                        vitals::impairedNodes);
        ClockWatch clocks = new ClockWatch(core.cluster(), pictures);
        parts.add(
                core.platform().threads().every("mainstay-clocks", ClockWatch.LOOK, clocks::look));
        NodeHealth health =
                health(
                        config,
                        core,
                        alarm,
                        vitals,
                        sampler,
                        clocks::differ,
                        backups(config, core, maker));
        metrics.node(health, core);
        NodeOverview overview =
                new NodeOverview(
                        config.nodeId(),
                        BuildInfo.present(),
                        core.groups(),
                        core.journal(),
                        core.domains(),
                        this::addresses,
                        health::now,
                        alarm.memory()::usedBytes,
                        core.platform().clock());
        services.register(PublishAlarm.class, alarm);
        cluster(config, core, pictures);
        services.register(
                NodeStatus.class,
                new CoreStatus(
                        core,
                        overview,
                        history,
                        metrics,
                        alarm,
                        vitals,
                        config.journal().watermarkBytes(),
                        new ProcessProbe(core.journal(), new JvmMemory()),
                        health.certificateEnd()));
        services.register(NodeBackup.class, maker);
        services.register(Vertx.class, vertx);
        heads.start(
                config.house().heads(),
                new HeadContext(
                        config.values(),
                        new NodeIdentity(
                                config.nodeId(),
                                core.groups().clusterId(),
                                VersionCommand.version()),
                        config.bind(),
                        !config.beyondLoopback(),
                        config.tls(),
                        core.platform(),
                        new AccessAuthenticator(
                                services.get(AccessControl.class), config.beyondLoopback()),
                        services,
                        heads::endpoints,
                        metrics,
                        parts::add),
                !core.groups().hosted(GroupKind.QUEUES).isEmpty(),
                parts);
        vitals.onStarted();
    }

    /// Watches the resources of all nodes, and keeps leadership off those that are impaired.
    private VitalsMonitor vitals(Core core, ResourceAlarm alarm) {
        ClusterManager cluster = core.cluster();
        Clock clock = core.platform().clock();
        VitalsMonitor vitals =
                new VitalsMonitor(
                        core.groups(),
                        cluster.calls(),
                        cluster.link()::peers,
                        new VitalsMonitor.Resources(
                                alarm::diskLow, alarm.memory()::low, core.journal()::stats),
                        clock);
        cluster.setLeaderFitness(vitals);
        ImpairmentFailover failover = new ImpairmentFailover(core.groups(), cluster, vitals, clock);
        Runnable tick =
                () -> {
                    vitals.tick();
                    failover.tick();
                };
        parts.add(core.platform().threads().every("mainstay-vitals", VitalsMonitor.TICK, tick));
        return vitals;
    }

    /// What people and other nodes ask of the cluster, and what it does by itself then.
    private void cluster(NodeConfig config, Core core, Pictures pictures) {
        NodeServices services = core.services();
        PlacementMachine placement = services.get(PlacementMachine.class);
        IntFunction<List<String>> alone =
                node -> LoneQueues.of(services.get(Messaging.class).topology().view(), node);
        services.register(
                ClusterAdmin.class,
                new ClusterFigures(
                        core.cluster(),
                        core.groups(),
                        placement,
                        pictures,
                        Core.address(config),
                        !config.beyondLoopback(),
                        alone));
        Replacements replacements =
                new Replacements(
                        core.cluster(),
                        core.groups(),
                        pictures,
                        alone,
                        new CopiesHere(
                                core.cluster(),
                                core.groups(),
                                placement,
                                config.values().isOn("cluster.replicas"),
                                startsAnew));
        parts.add(
                core.platform()
                        .threads()
                        .every("mainstay-replacements", Replacements.LOOK, replacements::look));
    }

    /// Why the last one is missing, if the node is to make them by itself.
    private Supplier<String> backups(NodeConfig config, Core core, BackupMaker maker) {
        Optional<BackupSchedule.Plan> plan = BackupSchedule.Plan.of(config.values());
        if (plan.isEmpty()) {
            return () -> "";
        }
        BackupSchedule schedule =
                BackupSchedule.start(
                        plan.get(),
                        config.nodeId(),
                        maker,
                        core.platform().clock(),
                        core.platform().threads());
        parts.add(schedule);
        return schedule::failure;
    }

    private static NodeHealth health(
            NodeConfig config,
            Core core,
            ResourceAlarm alarm,
            VitalsMonitor vitals,
            HistorySampler sampler,
            Supplier<String> clocks,
            Supplier<String> backupFailure) {
        TlsKeyFiles tls = config.tls();
        return new NodeHealth(
                core.groups(),
                core.cluster(),
                core.journal(),
                core.services().get(ServiceRegistry.class),
                alarm,
                vitals,
                config.values().isOn("transactions.pause-outgoing-calls"),
                clocks,
                backupFailure,
                core::isReady,
                sampler::notes,
                tls == null ? null : TlsFiles.end(tls).orElse(null),
                core.platform().clock());
    }

    @Override
    public Map<String, String> addresses() {
        return heads.addresses();
    }

    @Override
    public CompletableFuture<String> mustEnd() {
        return mustEnd;
    }

    @Override
    public CompletableFuture<String> startsAnew() {
        return startsAnew;
    }

    /// Ends in order: heads first, so that no client is told anything that the journal does not hold. Idempotent.
    @Override
    public void close() {
        parts.close();
    }
}
