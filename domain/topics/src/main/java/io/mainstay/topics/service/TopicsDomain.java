package io.mainstay.topics.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.kernel.blocks.FileBlockStore;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.platform.WorkerPool;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.api.PartitionProducers;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.api.ShareGroupDelivery;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.coordinator.TransactionCoordinator;
import io.mainstay.topics.coordinator.TransactionStateStore;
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
import java.util.concurrent.Executor;

/// Assembles the topics domain of a node. Topic metadata is stored in `meta`; partitions and
/// consumer groups are stored in the data raft groups (kind `DATA`).
public final class TopicsDomain implements Domain {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

    private final DomainContext context;
    private final TopicsMachine topics;
    private final AclsMachine acls = new AclsMachine();
    private final QuotasMachine quotas = new QuotasMachine();
    private final GroupSettingsMachine groupSettings = new GroupSettingsMachine();
    private final TopicServices data;
    private final List<WorkerPool> threads = new ArrayList<>();
    private @Nullable TopicStoreService service;
    private @Nullable ConsumerGroupCoordinator groups;
    private @Nullable TransactionCoordinator transactions;
    private @Nullable TopicStreamAdapter streams;

    private TopicsDomain(DomainContext context) {
        this.context = context;
        this.topics = new TopicsMachine(() -> context.placement().applied().queues());
        this.data =
                TopicServices.create(
                        group ->
                                new FileBlockStore(context.platform(), indexDirectory(group.id())));
    }

    public static DomainFactory factory() {
        return TopicsDomain::new;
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
                        hosted, brokers, context.services().find(PeerRpc.class).orElse(null));
        replicas.serve();
        TopicStoreService topicStore =
                new TopicStoreService(
                        context.platform(),
                        runtime,
                        hosted,
                        topics,
                        () -> context.placement().placement().level(),
                        data.partitions(),
                        brokers::remoteEndpoints,
                        replicas);
        service = topicStore;
        if (!topicStore.start(hosted.meta(), STARTUP_TIMEOUT)) {
            throw new IOException(
                    "Topic partitions were not ready within "
                            + STARTUP_TIMEOUT.toSeconds()
                            + " s; see the node's log");
        }
        GroupSettingStore settings = new GroupSettingService(hosted.meta(), groupSettings);
        context.services().register(GroupSettingStore.class, settings);
        ShareGroupService shareService =
                new ShareGroupService(
                        context.platform().clock(),
                        runtime,
                        topicStore,
                        settings,
                        new DeadLetterWriter(
                                topicStore,
                                settings,
                                context.platform().clock(),
                                topicStore::submit),
                        data.shares());
        context.services().register(ShareGroupDelivery.class, shareService);
        TransactionStateStore transactionStore =
                new TransactionStateStore(
                        data.producers(),
                        topicStore,
                        () -> context.placement().placement().level());
        topicStore.setTransactionStore(transactionStore);
        ConsumerGroupCoordinator coordinator =
                new ConsumerGroupCoordinator(
                        context.platform(),
                        new ConsumerGroupCoordinator.Executors(
                                newThread("mainstay-consumer-groups"),
                                newThread("mainstay-group-loader")),
                        new ConsumerGroupCoordinator.Storage(hosted.meta(), data.consumerGroups()),
                        topicStore,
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
                        transactionStore,
                        coordinator,
                        topicStore::endTransaction);
        transactions = transactionCoordinator;
        context.services().register(ProducerTransactions.class, transactionCoordinator);
        context.services().register(TopicStore.class, topicStore);
        context.services()
                .register(
                        PartitionProducers.class,
                        new HangingTransactions(
                                topicStore, transactionStore, context.platform().clock()));
        AclStore aclStore = new AclService(hosted.meta(), acls);
        context.services().register(AclStore.class, aclStore);
        TopicStreamAdapter streamAdapter =
                new TopicStreamAdapter(
                        topicStore,
                        aclStore,
                        Set.of(ConsumerGroupCoordinator.TOPIC, TransactionCoordinator.TOPIC),
                        context.platform().threads());
        streams = streamAdapter;
        context.services().register(TopicRecordAccess.class, streamAdapter);
        context.services().register(QuotaStore.class, new QuotaService(hosted.meta(), quotas));
        context.services().register(ConsumerGroupCoordinator.class, coordinator);
        context.services().register(ConsumerGroupAdmin.class, coordinator.admin());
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
        }
    }

    @Override
    public Map<String, Object> overview() {
        return service == null ? Map.of() : TopicStats.ofLocalReplicas(service).overview();
    }

    @Override
    public void close() {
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
