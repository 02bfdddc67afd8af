package io.mainstay.topics.service;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.PreferredLeaderElector;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Discards;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.api.ShareProgressStore;
import io.mainstay.topics.api.TopicDefaults;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinators;
import io.mainstay.topics.coordinator.TransactionCoordinator;
import io.mainstay.topics.coordinator.TransactionStateStore;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.state.TopicsMachine;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// One incarnation of a node with the production group and transaction coordinators, whose threads
/// are simulation events. Its raft groups occasionally reject the coordinators' writes.
final class SimulatedBroker {

    static final long MS = 1_000_000;
    private static final int DATA_GROUPS = 3;
    private static final DataGroups PLACEMENT = DataGroups.initial(DATA_GROUPS);

    final SimHost host;
    final TopicsMachine topics = new TopicsMachine(() -> new SlotMap(DATA_GROUPS));
    private final TopicServices data =
            TopicServices.create(_ -> BlockStore.NONE, () -> TopicsView.NONE);
    final Map<Integer, PartitionsMachine> partitions =
            data.partitions().perReplica(Replica::machine);
    TopicStoreService topicStore;
    ClusterClock clusterClock;
    HeldRecordService held;
    QueueLockService locks;
    ConsumerGroupCoordinators groups;
    TransactionCoordinator transactions;

    private final boolean readsWithoutBarrier;

    /// The reason for which writes that need disk space are currently rejected.
    private ProposalOutcome.@Nullable Reason rejection;

    /// @param readsWithoutBarrier plants a bug: reads do not confirm that the node is still the
    ///     leader
    SimulatedBroker(SimHost host, boolean readsWithoutBarrier) {
        this.host = host;
        this.readsWithoutBarrier = readsWithoutBarrier;
    }

    List<StateMachine<?, ?>> machines(int group) {
        if (GroupKind.META.has(group)) {
            return List.of(topics);
        }
        return ReplicatedService.machinesFor(GroupInfo.of(group), data.all());
    }

    void start(PeerRpc rpc) {
        Platform real = host.platform();
        Platform platform = new Platform(real.clock(), real.random(), real.disk(), new Tickers());
        RaftGroup meta = host.groups().meta();
        ServiceRuntime runtime = host.startRuntime(rpc, this::faulty);
        data.partitions().start(runtime);
        data.consumerGroups().start(runtime);
        data.producers().start(runtime);
        data.queueLocks().start(runtime);
        GroupDirectory directory = new GroupDirectory(rpc, real.clock(), real.disk(), _ -> true);
        host.groups().addReplicaListener(directory);
        host.every(100 * MS, directory::tick);
        BrokerDirectory others = new BrokerDirectory(Optional::empty, host.node());
        var replicas = new ReplicaTracker(host.groups(), others, directory, () -> PLACEMENT);
        topicStore =
                new TopicStoreService(
                        platform,
                        TopicDefaults.NONE,
                        new Discards(platform.clock()),
                        runtime,
                        host.groups(),
                        topics,
                        data.partitions(),
                        others::remoteEndpoints,
                        replicas,
                        new TopicFlushPolicy(false, FeatureGate.at(FormatLevel.NEWEST), replicas),
                        (_, _) -> CompletableFuture.completedFuture(DataGroups.DEFAULT_FACTOR),
                        (_, _) -> CompletableFuture.completedFuture(1),
                        new PreferredLeaderElector(
                                host.groups(), directory, () -> PLACEMENT, rpc, platform.clock()));
        try {
            // Its tasks run as later events, so there is nothing to wait for.
            topicStore.start(Duration.ZERO);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        clusterClock = new ClusterClock(real.clock(), rpc);
        held =
                new HeldRecordService(
                        topicStore,
                        data.partitions(),
                        runtime.leaderCalls(),
                        rpc,
                        host.eventLoop(5_000_000),
                        real.clock(),
                        clusterClock);
        held.start();
        locks = new QueueLockService(platform, clusterClock, data.queueLocks(), topics::view);
        TransactionStateStore log =
                new TransactionStateStore(data.producers(), runtime.leaderCalls(), topicStore);
        topicStore.setTransactionStore(log);
        groups =
                new ConsumerGroupCoordinators(
                        platform,
                        new ConsumerGroupCoordinator.Executors(
                                host.eventLoop(300_000), host.eventLoop(20_000_000)),
                        new ConsumerGroupCoordinator.Storage(
                                readsWithoutBarrier ? faulty(meta) : meta,
                                data.consumerGroups(),
                                runtime.leaderCalls()),
                        _ -> topicStore,
                        log,
                        new NoShares(),
                        rpc);
        meta.execute(
                () -> {
                    groups.onTopicsChanged(topics.view());
                    topics.onChange(groups::onTopicsChanged);
                },
                () -> {});
        transactions =
                new TransactionCoordinator(
                        platform, runtime.timers(), log, groups, topicStore::endTransaction);
    }

    /// Rejects writes that need disk space, for the given time.
    void reject(ProposalOutcome.Reason reason, long nanos) {
        rejection = reason;
        host.schedule(nanos, () -> rejection = null);
    }

    private RaftGroup faulty(RaftGroup group) {
        return (RaftGroup)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {RaftGroup.class},
                        (proxy, method, arguments) -> {
                            String name = method.getName();
                            boolean needsSpace =
                                    name.equals("propose")
                                            || (name.equals("submit")
                                                    && arguments[1].equals(false));
                            if (needsSpace && rejection != null) {
                                ((Proposal) arguments[0])
                                        .completion()
                                        .onComplete(
                                                new ProposalOutcome.Rejected(
                                                        rejection, "injected"));
                                return null;
                            }
                            if (name.equals("awaitReadable") && readsWithoutBarrier) {
                                group.execute((Runnable) arguments[0], () -> {});
                                return null;
                            }
                            return name.equals("equals")
                                    ? proxy == arguments[0]
                                    : method.invoke(group, arguments);
                        });
    }

    /// Runs periodic work as events. The only other threads are record readers, which are not
    /// needed.
    private final class Tickers implements Threads {
        @Override
        public Handle start(String name, Runnable payload) {
            return () -> {};
        }

        @Override
        public Handle every(String name, Duration period, Runnable work) {
            if (period.toSeconds() <= 1) {
                host.every(period.toNanos(), work);
            }
            return () -> {};
        }

        @Override
        public Handle startVirtual(String name, Runnable payload) {
            throw new AssertionError("a thread " + name);
        }
    }

    private static final class NoShares implements ShareProgressStore {
        @Override
        public CompletableFuture<Boolean> initialize(
                ShareGroupPartition key, int epoch, long start) {
            throw new AssertionError("a share group");
        }

        @Override
        public CompletableFuture<Boolean> delete(ShareGroupPartition key) {
            throw new AssertionError("a share group");
        }

        @Override
        public CompletableFuture<Optional<ShareProgress>> progress(ShareGroupPartition key) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }
}
