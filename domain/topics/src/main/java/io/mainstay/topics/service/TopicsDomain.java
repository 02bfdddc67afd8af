package io.mainstay.topics.service;

import io.mainstay.common.BacklogTrend;
import io.mainstay.common.FlushMode;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.kernel.blocks.FileBlockStore;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.disk.DiskQuotaMonitor;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.AssignedGroupProvisioner;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupProvisioner;
import io.mainstay.kernel.placement.PreferredLeaderElector;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReadBarrier.WithoutQuorum;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.platform.Discards;
import io.mainstay.platform.WorkerPool;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.NamespaceLimits;
import io.mainstay.topics.api.PartitionProducers;
import io.mainstay.topics.api.ProducerExpiration;
import io.mainstay.topics.api.QueueLocks;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.api.TopicDefaults;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.command.ConsumerGroupCommand;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinators;
import io.mainstay.topics.coordinator.TransactionCoordinator;
import io.mainstay.topics.coordinator.TransactionStateStore;
import io.mainstay.topics.namespace.NamespacedTopicStore;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.mainstay.topics.rules.TopicRules;
import io.mainstay.topics.state.AclsMachine;
import io.mainstay.topics.state.GroupSettingsMachine;
import io.mainstay.topics.state.QuotasMachine;
import io.mainstay.topics.state.TopicsMachine;
import io.mainstay.topics.stream.TopicStreamAdapter;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Assembles the topics domain of a node. Topic metadata is stored in `meta`; partitions and
/// consumer groups are stored in the data raft groups (kind `DATA`).
public final class TopicsDomain implements Domain {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

    private final DomainContext context;
    private final NamespaceLimits limits;
    private final TopicsMachine topics;
    private final AclsMachine acls = new AclsMachine();
    private final QuotasMachine quotas = new QuotasMachine();
    private final GroupSettingsMachine groupSettings = new GroupSettingsMachine();
    private final TopicServices data;
    private final List<WorkerPool> threads = new ArrayList<>();
    private @Nullable TopicStoreService service;
    private @Nullable HeldRecordService held;
    private @Nullable ConsumerGroupCoordinators groups;
    private @Nullable TransactionCoordinator transactions;
    private @Nullable TopicStreamAdapter streams;
    private @Nullable ConsumerLagMonitor lagMonitor;

    private TopicsDomain(DomainContext context, NamespaceLimits limits) {
        this.limits = limits;
        this.context = context;
        this.topics =
                new TopicsMachine(
                        () -> context.placement().applied().queues(),
                        context.dataGroups()::applied);
        context.dataGroups().setConstraints(topics::constraints);
        this.data =
                TopicServices.create(
                        group -> new FileBlockStore(context.platform(), indexDirectory(group.id())),
                        topics::view);
    }

    /// @param limits creates the limits from the node's services, which are registered only later
    public static DomainFactory factory(Function<NodeServices, NamespaceLimits> limits) {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return List.of(ProducerExpiration.SETTING, TopicDefaults.SETTING);
            }

            @Override
            public List<SettingViolation> check(SettingValues values) {
                String key = TopicDefaults.SETTING.key();
                return TopicRules.validateDefaults(values.list(key))
                        .map(reason -> new SettingViolation(key, key + ": " + reason))
                        .stream()
                        .toList();
            }

            @Override
            public Domain open(DomainContext context) {
                return new TopicsDomain(context, limits.apply(context.services()));
            }
        };
    }

    @Override
    public String name() {
        return "log";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return group.isMeta()
                ? List.of(topics, acls, quotas, groupSettings)
                : ReplicatedService.machinesFor(group, data.all());
    }

    private static String indexDirectory(int group) {
        return "topics/" + group;
    }

    @Override
    public void start(RaftGroups hosted) throws IOException, InterruptedException {
        for (int removedGroup : hosted.removedGroupIds()) {
            FileBlockStore.deleteAll(context.platform().disk(), indexDirectory(removedGroup));
        }
        ServiceRuntime runtime = context.services().get(ServiceRuntime.class);
        data.all().forEach(each -> each.start(runtime));
        BrokerDirectory brokers =
                new BrokerDirectory(
                        () -> context.services().find(ClusterManager.class), hosted.nodeId());
        ReplicaTracker replicas =
                new ReplicaTracker(
                        hosted,
                        brokers,
                        context.services().get(GroupDirectory.class),
                        context.dataGroups()::view);
        context.services()
                .get(HealthChecks.class)
                .addNodeCheck(
                        "partitions-unreachable",
                        "It leads partitions but has no Kafka listener",
                        "Enable the Kafka listener on that node, or start or assign a replica on a node that has one.",
                        () -> replicas.unreachableTopics(topics.view()));
        PreferredLeaderElector elector =
                new PreferredLeaderElector(
                        hosted,
                        context.services().get(GroupDirectory.class),
                        context.dataGroups()::view,
                        context.services().get(PeerRpc.class),
                        context.platform().clock());
        runtime.every(ServiceRuntime.TICK, elector::tick);
        TopicStoreService topicStore =
                new TopicStoreService(
                        context.platform(),
                        TopicDefaults.parse(context.settings().list(TopicDefaults.SETTING.key())),
                        context.services().get(Discards.class),
                        runtime,
                        hosted,
                        topics,
                        data.partitions(),
                        brokers::remoteEndpoints,
                        replicas,
                        new TopicFlushPolicy(
                                FlushMode.isAsyncByDefault(context.settings()),
                                context.placement(),
                                replicas),
                        (factor, pool) ->
                                context.services()
                                        .get(GroupProvisioner.class)
                                        .ensureGroups(factor, pool),
                        (factor, nodes) ->
                                context.services()
                                        .get(AssignedGroupProvisioner.class)
                                        .ensureGroupOn(factor, nodes),
                        elector);
        topicStore.registerCheck(context.services().get(HealthChecks.class));
        service = topicStore;
        context.services().find(DiskQuotaMonitor.class).ifPresent(topicStore::useDiskQuota);
        context.services().find(TieredStorage.class).ifPresent(topicStore::useTiers);
        if (!topicStore.start(STARTUP_TIMEOUT)) {
            throw new IOException(
                    "Topic partitions were not ready within "
                            + STARTUP_TIMEOUT.toSeconds()
                            + " s; see the node's log");
        }
        chargeMemory(runtime, topicStore);
        startHeldRecordsAndLocks(runtime, topicStore);
        startServices(hosted, runtime, topicStore);
    }

    private void startHeldRecordsAndLocks(ServiceRuntime runtime, TopicStoreService topicStore) {
        PeerRpc rpc = context.services().find(PeerRpc.class).orElse(null);
        ClusterClock clusterClock = context.services().get(ClusterClock.class);
        held =
                new HeldRecordService(
                        topicStore,
                        data.partitions(),
                        runtime.leaderCalls(),
                        rpc,
                        newThread("mainstay-held"),
                        context.platform().clock(),
                        clusterClock);
        held.start();
        new HeldHealthChecks(topicStore, data.partitions())
                .register(context.services().get(HealthChecks.class));
        context.services().register(HeldRecords.class, held);
        var locks =
                new QueueLockService(
                        context.platform(), clusterClock, data.queueLocks(), topics::view);
        context.services().register(QueueLocks.class, locks);
        runtime.every(EXPIRY_INTERVAL, locks::purgeExpired);
    }

    private void startServices(
            RaftGroups hosted, ServiceRuntime runtime, TopicStoreService topicStore) {
        Map<String, TopicStore> byNamespace = new ConcurrentHashMap<>();
        Function<String, TopicStore> stores =
                namespace ->
                        byNamespace.computeIfAbsent(
                                namespace,
                                _ -> new NamespacedTopicStore(namespace, topicStore, limits));
        GroupSettingService settings =
                new GroupSettingService(
                        hosted.meta(),
                        runtime.readBarrier(WithoutQuorum.FAIL, hosted.meta()),
                        groupSettings);
        AclService aclService = new AclService(hosted.meta(), acls, context.placement());
        ShareGroupService shareService =
                new ShareGroupService(
                        context.platform().clock(),
                        runtime,
                        topicStore,
                        settings,
                        new DeadLetterWriter(
                                topicStore,
                                stores,
                                settings,
                                aclService,
                                context.platform().clock(),
                                topicStore::submit),
                        data.shares());

        TransactionStateStore transactionStore =
                new TransactionStateStore(data.producers(), runtime.leaderCalls(), topicStore);
        topicStore.setTransactionStore(transactionStore);
        ConsumerGroupCoordinators coordinator =
                new ConsumerGroupCoordinators(
                        context.platform(),
                        new ConsumerGroupCoordinator.Executors(
                                newThread("mainstay-consumer-groups"),
                                newThread("mainstay-group-loader")),
                        new ConsumerGroupCoordinator.Storage(
                                hosted.meta(), data.consumerGroups(), runtime.leaderCalls()),
                        stores,
                        transactionStore,
                        shareService,
                        context.services().find(PeerRpc.class).orElse(null));
        groups = coordinator;
        // Registers on the apply thread, so that no topic change is missed or delivered twice.
        hosted.meta()
                .execute(
                        () -> {
                            coordinator.onTopicsChanged(topics.view());
                            topics.onChange(coordinator::onTopicsChanged);
                            groupSettings.subscribe(coordinator::onSettingsChanged);
                        },
                        () -> {});
        TransactionCoordinator transactionCoordinator =
                new TransactionCoordinator(
                        context.platform(),
                        runtime.timers(),
                        transactionStore,
                        coordinator,
                        topicStore::endTransaction);
        transactions = transactionCoordinator;

        context.services()
                .register(
                        PartitionProducers.class,
                        new HangingTransactions(
                                topicStore, transactionStore, context.platform().clock()));
        ConsumerLagService lag =
                new ConsumerLagService(
                        coordinator, topicStore, context.platform().clock(), context.placement());
        TopicNamespaces namespaces =
                new TopicNamespaces(
                        new TopicNamespaces.ClusterServices(
                                topicStore,
                                aclService,
                                transactionCoordinator,
                                coordinator,
                                settings,
                                settings,
                                shareService,
                                lag::in,
                                topicStore::deleteOffsetsTopic,
                                transactionStore::forgetNamespace),
                        stores,
                        limits,
                        context.platform().clock(),
                        context.platform().memory().store(StoreKind.TOPICS),
                        context.placement());
        context.services().register(TopicNamespaces.class, namespaces);
        namespaces.onReleased(byNamespace::remove);
        runtime.every(EXPIRY_INTERVAL, namespaces::releaseDeleted);
        runtime.every(
                EXPIRY_INTERVAL, new GroupTableCleaner(data.consumerGroups(), topics::view)::tick);
        startLagMonitor(lag, runtime);
        TopicStreamAdapter streamAdapter =
                new TopicStreamAdapter(
                        topicStore,
                        namespaces,
                        limits,
                        Set.of(ConsumerGroupCoordinator.TOPIC, TransactionCoordinator.TOPIC),
                        context.platform().threads());
        streams = streamAdapter;
        context.services()
                .get(ServiceRuntime.class)
                .every(ServiceRuntime.TICK, streamAdapter::tick);
        context.services().register(TopicRecordAccess.class, streamAdapter);
        var copies =
                new TopicCopyReconciler(
                        aclService,
                        topicStore,
                        streamAdapter,
                        topicStore::submit,
                        () ->
                                hosted.meta().status().role() == RaftGroup.Role.LEADER
                                        && context.placement().isEnabled(Feature.PROTECTED_COPIES));
        runtime.every(EXPIRY_INTERVAL, copies::tick);
        context.services().register(QuotaStore.class, new QuotaService(hosted.meta(), quotas));
    }

    private void chargeMemory(ServiceRuntime runtime, TopicStoreService topicStore) {
        TopicsMemory memory = new TopicsMemory(context.platform().memory(), data);
        memory.chargeConsumerGroups(groupSettings);
        memory.chargeProducers(topics::view);
        memory.chargeAccess(acls, quotas);
        var expirer =
                new ProducerExpirer(
                        topicStore.partitionGroups(),
                        context.settings().number(ProducerExpiration.SETTING.key()));
        runtime.every(EXPIRY_INTERVAL, expirer::run);
    }

    private void startLagMonitor(ConsumerLagService lag, ServiceRuntime runtime) {

        lagMonitor =
                new ConsumerLagMonitor(
                        lag,
                        Duration.ofSeconds(context.settings().intValue(BacklogTrend.WINDOW.key())));
        lagMonitor.registerCheck(context.services().get(HealthChecks.class));
        runtime.every(ConsumerLagMonitor.TICK, lagMonitor::tick);
    }

    private Executor newThread(String name) {
        WorkerPool worker = new WorkerPool(context.platform().threads(), name, 1);
        threads.add(worker);
        return worker::submit;
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        if (service != null) {
            TopicStats.register(service, meters);
            new PartitionMetrics(service, meters).register();
        }
        if (held != null) {
            held.registerMetrics(meters);
        }
        if (lagMonitor != null) {
            lagMonitor.registerMetrics(meters);
        }
    }

    @Override
    public Map<String, Object> overview() {
        return service == null ? Map.of() : TopicStats.ofCluster(service).overview();
    }

    @Override
    public void addRestoreCommands(GroupInfo group, Proposal entry) {
        if (group.isData()) {
            EncodedCommand.of(
                            ProducerTransactionCommand.CODEC,
                            new ProducerTransactionCommand.FenceAll(),
                            true)
                    .addTo(entry, MachineId.PRODUCERS);
            entry.add(MachineId.LOGS, FormatLevel.V0_5, PartitionCommandCodec.allowSequenceGaps());
            entry.add(
                    MachineId.CONSUMERS,
                    FormatLevel.V0_5,
                    ConsumerGroupCommand.removeMembers().encode());
        }
    }

    /// Offsets go back with their records, and committed ones with them. Leader epochs are raft terms, which jump, so consumers detect the
    /// truncation. Members of classic groups, whose library may ignore epochs, must join again, and an idempotent producer continues with its next
    /// sequence number. Transactional producers are fenced by [#addRestoreCommands], and decided
    /// transactions complete. Delayed and half messages are pending again, and their check-backs continue.
    @Override
    public void afterRestore() throws InterruptedException {
        // In a restore in parts, the other groups are not available yet.
        if (data.partitions().locals().size() == data.partitions().dataGroups().size()) {
            new LostOffsetRewinder(context.services().get(TopicNamespaces.class)).run();
        }
    }

    /// Without this, the next start would skip the reserved offsets as after a crash.
    private static void releaseOffsets(TopicStoreService topicStore) {
        CompletableFuture.allOf(
                        topicStore.partitionGroups().stream()
                                .map(PartitionRaftGroup::releaseOffsets)
                                .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void close() {
        if (service != null) {
            releaseOffsets(service);
        }
        if (streams != null) {
            streams.close();
        }
        if (transactions != null) {
            transactions.close();
        }
        if (groups != null) {
            groups.close();
        }
        threads.forEach(WorkerPool::close);
        data.all().forEach(ReplicatedService::close);
        if (service != null) {
            service.close();
        }
    }
}
