package io.mainstay.log.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.kernel.blocks.FileBlockStore;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.log.api.AclStore;
import io.mainstay.log.api.GroupSettings;
import io.mainstay.log.api.Groups;
import io.mainstay.log.api.Logs;
import io.mainstay.log.api.PartitionProducers;
import io.mainstay.log.api.ProducerTransactions;
import io.mainstay.log.api.QuotaStore;
import io.mainstay.log.api.ShareGroups;
import io.mainstay.log.coordinator.ConsumerGroups;
import io.mainstay.log.coordinator.TransactionCoordinator;
import io.mainstay.log.coordinator.TransactionLog;
import io.mainstay.log.state.AclsMachine;
import io.mainstay.log.state.ConsumersMachine;
import io.mainstay.log.state.GroupSettingsMachine;
import io.mainstay.log.state.LogMachine;
import io.mainstay.log.state.QuotasMachine;
import io.mainstay.log.state.SharesMachine;
import io.mainstay.log.state.TopicsMachine;
import io.mainstay.log.state.TransactionsMachine;
import io.mainstay.log.stream.StreamRecords;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.platform.WorkerPool;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// The log, as a part of the node: topics in `meta`, their partitions and consumer groups in the raft groups of the kind `QUEUES`.
public final class LogDomain implements Domain {

    private static final Duration READY = Duration.ofSeconds(60);

    private final DomainContext context;
    private final TopicsMachine topics;
    private final AclsMachine acls = new AclsMachine();
    private final QuotasMachine quotas = new QuotasMachine();
    private final GroupSettingsMachine groupSettings = new GroupSettingsMachine();
    private final Map<Integer, LogMachine> machines = new ConcurrentHashMap<>();
    private final Map<Integer, ConsumersMachine> consumers = new ConcurrentHashMap<>();
    private final Map<Integer, TransactionsMachine> producers = new ConcurrentHashMap<>();
    private final Map<Integer, SharesMachine> sharesByGroup = new ConcurrentHashMap<>();
    private final List<WorkerPool> threads = new ArrayList<>();
    private @Nullable LogService service;
    private @Nullable ConsumerGroups groups;
    private @Nullable TransactionCoordinator transactions;
    private @Nullable StreamRecords streams;
    private @Nullable ShareService shares;

    private LogDomain(DomainContext context) {
        this.context = context;
        this.topics = new TopicsMachine(() -> context.placement().applied().queues());
    }

    public static DomainFactory factory() {
        return LogDomain::new;
    }

    @Override
    public String name() {
        return "log";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return switch (group.kind()) {
            case META -> List.of(topics, acls, quotas, groupSettings);
            case QUEUES ->
                    List.of(
                            machineOf(group.id()),
                            consumersOf(group.id()),
                            producersOf(group.id()),
                            sharesOf(group.id()));
            case SERVICES, SCRATCH, SINGLE -> List.of();
        };
    }

    private LogMachine machineOf(int group) {
        return machines.computeIfAbsent(
                group, id -> new LogMachine(new FileBlockStore(context.platform(), folder(id))));
    }

    private static String folder(int group) {
        return "topics/" + group;
    }

    private ConsumersMachine consumersOf(int group) {
        return consumers.computeIfAbsent(group, id -> new ConsumersMachine());
    }

    private SharesMachine sharesOf(int group) {
        return sharesByGroup.computeIfAbsent(group, id -> new SharesMachine());
    }

    private TransactionsMachine producersOf(int group) {
        return producers.computeIfAbsent(group, id -> new TransactionsMachine());
    }

    @Override
    public void start(RaftGroups hosted) throws IOException, InterruptedException {
        for (int left : hosted.removedGroupIds()) {
            FileBlockStore.deleteAll(context.platform().disk(), folder(left));
        }
        OtherLogNodes others =
                new OtherLogNodes(() -> context.services().find(ClusterManager.class), hosted.nodeId());
        ReplicaTracker replicas =
                new ReplicaTracker(
                        hosted, others, context.services().find(PeerRpc.class).orElse(null));
        replicas.serve();
        LogService logs =
                new LogService(
                        context.platform(),
                        hosted,
                        topics,
                        () -> context.placement().placement().level(),
                        this::machineOf,
                        others::of,
                        replicas);
        service = logs;
        if (!logs.begin(hosted.meta(), READY)) {
            throw new IOException(
                    "the partitions of topics were not ready within "
                            + READY.toSeconds()
                            + " s: see the log");
        }
        GroupSettings settings = new GroupSettingService(hosted.meta(), groupSettings);
        context.services().register(GroupSettings.class, settings);
        ShareService shared =
                new ShareService(
                        context.platform(),
                        hosted,
                        logs,
                        settings,
                        new DeadLetters(logs, settings, context.platform().clock(), logs::submit),
                        this::sharesOf);
        shares = shared;
        context.services().register(ShareGroups.class, shared);
        List<RaftGroup> data = hosted.hosted(GroupKind.QUEUES);
        TransactionLog transactionLog =
                new TransactionLog(
                        data,
                        logs,
                        this::producersOf,
                        () -> context.placement().placement().level());
        logs.transactions(transactionLog);
        ConsumerGroups coordinator =
                new ConsumerGroups(
                        context.platform(),
                        new ConsumerGroups.Executors(
                                thread("mainstay-consumer-groups"),
                                thread("mainstay-group-loader")),
                        new ConsumerGroups.Storage(hosted.meta(), data, this::consumersOf),
                        logs,
                        transactionLog,
                        shared,
                        context.services().find(PeerRpc.class).orElse(null));
        groups = coordinator;
        // On the thread that applies: no change of topics is missed, and none comes twice.
        hosted.meta()
                .execute(
                        () -> {
                            coordinator.topicsChanged(topics.view());
                            topics.onChange(coordinator::topicsChanged);
                            groupSettings.follow(coordinator::settingsChanged);
                        },
                        () -> {});
        TransactionCoordinator ofProducers =
                new TransactionCoordinator(
                        context.platform(), transactionLog, coordinator, logs::endTransaction);
        transactions = ofProducers;
        context.services().register(ProducerTransactions.class, ofProducers);
        context.services().register(Logs.class, logs);
        context.services()
                .register(
                        PartitionProducers.class,
                        new LeftOpen(logs, transactionLog, context.platform().clock()));
        AclStore aclStore = new AclService(hosted.meta(), acls);
        context.services().register(AclStore.class, aclStore);
        StreamRecords streamed =
                new StreamRecords(
                        logs,
                        aclStore,
                        Set.of(ConsumerGroups.TOPIC, TransactionCoordinator.TOPIC),
                        context.platform().threads());
        streams = streamed;
        context.services().register(TopicRecordAccess.class, streamed);
        context.services().register(QuotaStore.class, new QuotaService(hosted.meta(), quotas));
        context.services().register(ConsumerGroups.class, coordinator);
        context.services().register(Groups.class, coordinator.known());
    }

    private Executor thread(String name) {
        WorkerPool worker = new WorkerPool(context.platform().threads(), name, 1);
        threads.add(worker);
        return worker::submit;
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        if (service != null) {
            LogFigures.register(service, meters);
        }
    }

    @Override
    public Map<String, Object> overview() {
        return service == null ? Map.of() : LogFigures.ofCopies(service).overview();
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
        if (shares != null) {
            shares.close();
        }
        if (service != null) {
            service.close();
        }
    }
}
