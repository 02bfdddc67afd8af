package io.mainstay.messaging.service;

import io.mainstay.common.BacklogTrend;
import io.mainstay.common.FlushMode;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.NodeServices;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.table.Tables;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.disk.DiskQuotaMonitor;
import io.mainstay.kernel.disk.DiskReserveMonitor;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledMessages;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.messaging.topology.command.TopologyCommand.RenameGroup;
import io.mainstay.messaging.topology.rules.QueueFlushPolicy;
import io.mainstay.messaging.topology.service.QueuePlacer;
import io.mainstay.messaging.topology.service.TopologyService;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.platform.DiscardReason;
import io.mainstay.platform.Discards;
import io.mainstay.platform.LazyWorker;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/// Plugs messaging into the node. The topology (exchanges, queues and bindings) is stored in
/// `meta`, the cluster's metadata raft group. The queues' messages are stored in raft groups of the
/// kinds `DATA` and, for exclusive and non-durable queues, `SCRATCH`.
public final class MessagingDomain implements Domain {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

    private static final Setting CONSUMER_TIMEOUT =
            Setting.number(
                    "amqp.consumer-timeout-ms",
                    "1800000",
                    "ms",
                    0,
                    Integer.MAX_VALUE,
                    "Time within which a consumer must ack a delivery before its channel is closed with 406, unless the queue or a policy sets its own; 0 disables the timeout.");

    static final Setting LEADER_TIMEOUT =
            Setting.number(
                    "amqp.leader-timeout-ms",
                    "60000",
                    "ms",
                    1,
                    Integer.MAX_VALUE,
                    "Time that publishes and other operations wait in a cluster before they are rejected, when a queue's node or a majority of its replicas is unreachable. Queues are not deleted, and MQTT sessions not ended, for the loss of a node that has been unreachable for less.");

    private final DomainContext context;
    private final TopologyMachine topology;
    private final MessagingService messaging;
    private final MessagingTotals totals;
    private final LazyWorker fanoutThread;
    private final LazyWorker xaThread;

    private MessagingDomain(DomainContext context) {
        this.context = context;
        this.topology =
                new TopologyMachine(
                        () -> context.placement().applied().queues(),
                        () -> context.dataGroups().applied());
        this.messaging =
                new MessagingService(
                        context.platform(),
                        Duration.ofMillis(context.settings().number(CONSUMER_TIMEOUT.key())),
                        context.services().find(MessageSpanFactory.class).orElse(null),
                        context.services().get(Discards.class));
        this.xaThread = new LazyWorker(context.platform().threads(), "queue-xa");
        this.fanoutThread = new LazyWorker(context.platform().threads(), "topic-fanout");
        this.totals = new MessagingTotals(messaging, context.platform().clock());
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return List.of(CONSUMER_TIMEOUT, LEADER_TIMEOUT);
            }

            @Override
            public Domain open(DomainContext context) {
                return new MessagingDomain(context);
            }
        };
    }

    /// Adds a [RenameGroup] command to an entry of `meta`.
    public static void addGroupRename(Proposal entry, int from, int to) {
        RenameGroup command = new RenameGroup(from, to);
        entry.add(
                MachineId.TOPOLOGY,
                TopologyCommand.CODEC.levelOf(command),
                TopologyCommand.CODEC.encode(command));
    }

    @Override
    public String name() {
        return "messaging";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return switch (group.kind()) {
            case META -> List.of(topology);
            case DATA, SCRATCH, SINGLE -> List.of(messaging.machineFor(group));
            case SERVICES, KEYSPACE, REGISTRY, KEYS -> List.of();
        };
    }

    /// Whether no other node of the cluster is reachable.
    private boolean hasNoReachablePeer() {
        return context.services()
                .find(ClusterManager.class)
                .map(
                        cluster ->
                                cluster.members().byNode().keySet().stream()
                                        .noneMatch(
                                                node ->
                                                        node != context.groups().get().nodeId()
                                                                && cluster.isReachable(node)))
                .orElse(true);
    }

    private boolean hasUnreachablePeer() {
        return context.services()
                .find(ClusterManager.class)
                .filter(cluster -> !cluster.describeUnreachable().isEmpty())
                .isPresent();
    }

    /// Deletes the resources tied to the previous process's connections before any client can see
    /// them.
    @Override
    public void start(RaftGroups groups) throws IOException, InterruptedException {
        TopologyService service = new TopologyService(groups.meta(), groups.nodeId(), topology);
        List<QueueView> earlier =
                service.view().vhosts().stream()
                        .flatMap(vhost -> vhost.queues().stream())
                        .filter(
                                queue ->
                                        GroupKind.of(queue.group()).isNodeLocal()
                                                && GroupKind.ownerNode(queue.group())
                                                        == groups.nodeId())
                        .toList();
        StartupChangeRetrier.applyWithRetry(
                () -> service.boot(hasNoReachablePeer()),
                STARTUP_TIMEOUT,
                this::hasUnreachablePeer,
                context.platform().clock());
        messaging.recordDiscard(
                DiscardReason.QUEUE_NODE_LOST,
                earlier.stream().filter(queue -> service.view().queue(queue.id()) == null).count(),
                () -> "this node's previous run");
        context.services()
                .find(PeerCalls.class)
                .ifPresent(calls -> connectToPeers(calls, groups.nodeId()));
        messaging.setFeatures(context.placement());
        service.setFlushPolicy(
                new QueueFlushPolicy(
                        FlushMode.isAsyncByDefault(context.settings()),
                        context.placement(),
                        messaging.groupAccess()::isSingleNode));
        messaging.setClusterClock(context.services().get(ClusterClock.class));
        if (!messaging.start(
                context.services().get(ServiceRuntime.class),
                groups,
                service,
                topology::addWatcher,
                STARTUP_TIMEOUT)) {
            throw new IOException(
                    "Queues were not ready within "
                            + STARTUP_TIMEOUT.toSeconds()
                            + " s; check the server log");
        }
        NodeServices services = context.services();
        services.find(PeerRpc.class)
                .ifPresent(
                        rpc -> messaging.startClusterSync(rpc, services.get(ServiceRuntime.class)));
        services.find(TieredStorage.class).ifPresent(service::useTiers);
        services.find(DiskQuotaMonitor.class)
                .ifPresent(
                        quota ->
                                messaging.useDiskLimits(
                                        quota, services.get(DiskReserveMonitor.class)));
        // The topics domain starts after messaging, so look it up lazily.
        messaging
                .topics()
                .setRecordAccess(() -> services.find(TopicRecordAccess.class).orElse(null));
        service.setTopicNamespaces(
                namespace ->
                        services.find(TopicRecordAccess.class)
                                .filter(topics -> topics.hasNamespace(namespace))
                                .isPresent());
        messaging.startOrphanedQueueCleanup(services.get(ServiceRuntime.class), this::lostGroups);
        service.setQueuePlacer(
                new QueuePlacer(
                        groups.nodeId(),
                        context.dataGroups()::view,
                        services.get(PlacementService.class)::ensureQueueGroups,
                        services.get(GroupDirectory.class)::leader));
        IntPredicate reachable =
                node ->
                        services.find(ClusterManager.class)
                                .filter(cluster -> cluster.isReachable(node))
                                .isPresent();
        services.find(Tables.class)
                .ifPresent(
                        tables ->
                                messaging.startXa(
                                        services.get(ServiceRuntime.class),
                                        tables,
                                        groups.nodeId(),
                                        reachable,
                                        xaThread));
        services.register(Messaging.class, messaging);
        services.register(
                ScheduledMessages.class,
                messaging.serveScheduledMessages(services.get(ServiceRuntime.class)));
        TopicFanout fanout =
                new TopicFanout(messaging, fanoutThread, context.platform().random().nextLong());
        services.get(ServiceRuntime.class).every(TopicFanout.CLEANUP_INTERVAL, fanout::cleanUp);
        services.register(TopicFanout.class, fanout);
        context.services().register(MessagingTotals.class, totals);
        Duration window = Duration.ofSeconds(context.settings().number(BacklogTrend.WINDOW.key()));
        messaging.inDoubtCheck().register(services.get(HealthChecks.class));
        new QueueBacklogCheck(
                        messaging, groups, context.platform().clock(), new BacklogTrend<>(window))
                .register(context.services().get(HealthChecks.class));
    }

    /// Returns the raft groups whose nodes were all removed from the cluster.
    private Set<Integer> lostGroups() {
        Set<Integer> lost = new TreeSet<>();
        for (DataGroup group : context.dataGroups().view().byId().values()) {
            if (group.state() == DataGroup.State.LOST) {
                lost.add(group.id());
            }
        }
        for (int node :
                context.services()
                        .find(ClusterManager.class)
                        .map(MessagingDomain::removedNodes)
                        .orElse(Set.of())) {
            lost.add(GroupKind.SCRATCH.id(node));
            lost.add(GroupKind.SINGLE.id(node));
        }
        return lost;
    }

    private static Set<Integer> removedNodes(ClusterManager cluster) {
        Set<Integer> former = new TreeSet<>(cluster.members().former().keySet());
        former.removeAll(cluster.members().byNode().keySet());
        return former;
    }

    private void connectToPeers(PeerCalls calls, int self) {
        Optional<ClusterManager> cluster = context.services().find(ClusterManager.class);
        messaging.connectToPeers(
                calls,
                CallKind.QUEUES,
                new MessagingClusterView(
                        self,
                        () ->
                                cluster.map(present -> present.members().byNode().keySet())
                                        .orElse(Set.of()),
                        node -> cluster.map(present -> present.link().silentMs(node)).orElse(1L),
                        node -> cluster.map(present -> present.nameOf(node)).orElse("" + node),
                        context.services().find(GroupDirectory.class).orElse(null)),
                Duration.ofMillis(context.settings().number(LEADER_TIMEOUT.key())));
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        MessagingMetrics.register(messaging, totals, meters);
    }

    @Override
    public Map<String, Object> overview() {
        MessagingTotals.Totals current = totals.compute();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("connections", messaging.clients().connections().size());
        fields.put("queues", current.queues());
        fields.put("consumers", current.consumers());
        fields.put("ready", current.ready());
        fields.put("unacked", current.unacked());
        fields.put("bytes", current.bytes());
        fields.put("published", current.counts().published());
        fields.put("delivered", current.counts().delivered());
        fields.put("acked", current.counts().acked());
        fields.put("redelivered", current.counts().redelivered());
        fields.put("duplicates", current.counts().duplicates());
        return fields;
    }

    /// Messages that were settled after the backup are delivered again. Delivery tags end with their
    /// connections, and handoff ids are random. Deduplication windows, and the offsets of streams, go back
    /// with their messages. Delays and TTLs continue. A prepared XA branch waits for its manager.
    @Override
    public void afterRestore() {}

    @Override
    public void close() {
        fanoutThread.close();
        xaThread.close();
        messaging.close();
    }
}
