package io.mainstay.messaging.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.blocks.FileBlockStore;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.DirectReplyForwarder;
import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueuePlacement;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.flow.ThrottledQueues;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.ingress.ProposalBufferPool;
import io.mainstay.messaging.queue.ingress.UploadIdGenerator;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.queue.leader.DispatcherContext;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.remote.QueueStatsPage;
import io.mainstay.messaging.queue.session.QueueGroupAccess;
import io.mainstay.messaging.queue.session.RoutingQueueSession;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.queue.state.QueueMemory;
import io.mainstay.messaging.service.HostedQueueGroups.HostedQueueGroup;
import io.mainstay.messaging.topic.TopicStreamService;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.WorkerPool;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/// [Messaging] over the raft groups: a machine, an [QueueIngress] and a [QueueDispatcher] for each
/// that holds queues.
public final class MessagingService
        implements Messaging, DispatcherContext, QueueGroupAccess, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MessagingService.class);

    /// How exact time to live, delays and time-outs are.
    private static final Duration TICK = Duration.ofMillis(10);

    private static final Duration IDLE_TICK = Duration.ofMillis(QueueDispatcher.IDLE_TICK_MS);

    /// How old numbers of queues on other nodes may be.
    private static final Duration STATS_POLL_INTERVAL = Duration.ofSeconds(2);

    /// How often it is looked for queues that are lost with their node.
    private static final Duration ORPHAN_CHECK_INTERVAL = Duration.ofSeconds(5);

    /// Threads that read.
    private static final int READER_THREADS = 2;

    private final Platform platform;
    private final long consumerTimeoutMs;

    /// What all queues may take before they keep less in the heap: a sixteenth of it.
    private static final long QUEUE_MEMORY_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private final QueueMemory memory = new QueueMemory(QUEUE_MEMORY_BYTES);
    private final Map<Integer, QueueMachine> machines = new ConcurrentHashMap<>();

    private final HostedQueueGroups hosted = new HostedQueueGroups();

    /// Raft groups whose [clients][HostedQueueGroups.HostedQueueGroup#clientIngress] write through
    /// whoever leads them.
    private final Set<Integer> forwardingGroups = ConcurrentHashMap.newKeySet();

    private final Map<Long, QueueStats> stats = new ConcurrentHashMap<>();
    private final MessageCountAccumulator messageCounts = new MessageCountAccumulator();
    private final TrafficCounters traffic = new TrafficCounters();
    private final ClientConnectionTracker clients = new ClientConnectionTracker(this::topologyView, traffic);
    private final TopologyChangeNotifier topologyNotifier = new TopologyChangeNotifier(hosted, clients, traffic);
    private final ThrottledQueues flowing = new ThrottledQueues();
    private final @Nullable MessageSpanFactory tracer;
    private final TopicStreamService topics;
    private volatile @Nullable Topology topology;
    private volatile MessagingClusterView nodes = MessagingClusterView.NONE;

    /// Terms in which this node leads groups.
    private final Map<Integer, Integer> terms = new ConcurrentHashMap<>();

    /// Read messages from the disk which are no longer in memory. Each queue asks for one piece at a time, a stream for two, so what waits there is bounded
    /// by the number of queues.
    private volatile @Nullable RemoteQueueService remoteQueues;

    private @Nullable WorkerPool readers;

    private volatile Threads.@Nullable Ticker ticker;

    private volatile @Nullable RemoteQueueStatsCache remoteStats;
    private final StreamReaderStats streamReaderStats = new StreamReaderStats();
    private volatile DirectReplyForwarder replyForwarder = DirectReplyForwarder.NONE;
    private Threads.@Nullable Handle statsTicker;
    private Threads.@Nullable Handle orphanTicker;

    /// Without traces. See the other constructor.
    public MessagingService(Platform platform, Duration consumerTimeout) {
        this(platform, consumerTimeout, null);
    }

    /// @param consumerTimeout how long a consumer may keep a delivery unsettled, for queues that do
    ///     not say so themselves; zero: for ever
    /// @param tracer `null`: nothing is traced
    public MessagingService(
            Platform platform, Duration consumerTimeout, @Nullable MessageSpanFactory tracer) {
        this.platform = platform;
        this.tracer = tracer;
        this.topics = new TopicStreamService(platform.clock());
        this.consumerTimeoutMs = consumerTimeout.toMillis();
    }

    private String describeQueue(long queue) {
        Topology localTopology = topology;
        QueueView view = localTopology == null ? null : localTopology.view().queue(queue);
        return view == null
                ? "queue with id " + queue
                : "queue '%s' in vhost '%s'".formatted(view.name(), view.vhost());
    }

    /// The state machine of a group with queues.
    public QueueMachine machineFor(GroupInfo group) {
        return machines.computeIfAbsent(group.id(), this::newMachine);
    }

    private QueueMachine newMachine(int group) {
        QueueMachine machine = new QueueMachine(new FileBlockStore(platform, group), memory);
        machine.setQueueNames(this::describeQueue);
        return machine;
    }

    /// Begins to serve, after every group is served and what earlier lives left is applied. Groups
    /// are led here from then on, or not: leadership comes and goes.
    ///
    /// @param registerWatcher registers who is told of each new view on the apply thread, before
    ///     and after readers see it
    /// @return false if the queues of groups that are led here could not be taken over within
    ///     `timeout`
    public boolean start(
            RaftGroups all,
            Topology localTopology,
            Consumer<TopologyMachine.Watcher> registerWatcher,
            Duration timeout)
            throws InterruptedException {
        topology = localTopology;
        List<RaftGroup> groups =
                all.hosted().stream().filter(group -> machines.containsKey(group.id())).toList();
        all.removedGroupIds().forEach(this::deleteIndexFiles);
        readers = new WorkerPool(platform.threads(), "mainstay-reader", READER_THREADS);
        ProposalBufferPool buffers = new ProposalBufferPool();
        UploadIdGenerator uploads = new UploadIdGenerator(platform.random().nextLong());
        List<HostedQueueGroup> hostedGroups = new ArrayList<>();
        for (RaftGroup group : groups) {
            QueueDispatcher dispatcher = new QueueDispatcher(group, machineFor(group.info()), this);
            TopologyReadBarrier readBarrier =
                    new TopologyReadBarrier(all.meta(), group, new QueueLeadershipListener(group.id(), dispatcher));
            hostedGroups.add(
                    new HostedQueueGroup(
                            group,
                            new QueueIngress(readBarrier, buffers, uploads),
                            new QueueIngress(readBarrier, buffers, uploads),
                            dispatcher,
                            readBarrier));
        }
        hosted.register(hostedGroups);
        ticker = platform.threads().every("mainstay-queue-timer", TICK, IDLE_TICK, this::tick);
        CountDownLatch ready = new CountDownLatch(groups.size());
        all.meta().execute(() -> attachListeners(groups, localTopology, registerWatcher, ready), () -> {});
        return ready.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Reaches queues that lie with other nodes from here on, and serves those that ask for this
    /// node's. Before the start.
    ///
    /// @param kind of calls that are messaging's alone
    /// @param nodes raft ids of all nodes
    /// @param self raft id of this one
    /// @param reachable whether a node can be
    /// @param nodeNames what people call a node
    /// @param timeout how long clients wait for a queue that nobody leads
    void connectToPeers(
            PeerCalls calls,
            CallKind kind,
            Supplier<Set<Integer>> nodes,
            int self,
            IntPredicate reachable,
            IntFunction<String> nodeNames,
            Duration timeout) {
        MessagingClusterView current = new MessagingClusterView(self, nodes, reachable, nodeNames);
        this.nodes = current;
        RemoteQueueService remote =
                new RemoteQueueService(
                        self,
                        calls,
                        kind,
                        new LocalQueueProvider(hosted, topologyNotifier, this::topologyView),
                        new QueueLeaderLocator(hosted, current, this::topologyView),
                        () -> current.isSingleNode() ? Set.of() : nodes.get(),
                        timeout,
                        platform);
        remote.setTickRequester(this::requestTick);
        remoteQueues = remote;
    }

    /// Knows numbers of queues that other nodes lead from here on, and tells those of its own; changes of the topology are answered when all show them. After the start.
    void startClusterSync(PeerRpc rpc) {
        replyForwarder = new RpcDirectReplyForwarder(rpc, platform.random().nextLong());
        clients.setRemoteConnections(new RemoteClientConnections(rpc, clients, nodes.reachable(), nodes.nodeNames()));
        ClusterWideTopology clusterTopology = new ClusterWideTopology(topology(), rpc, nodes.reachable());
        topology = clusterTopology;
        topologyNotifier.setClusterTopology(clusterTopology);
        RemoteQueueStatsCache queueStats = new RemoteQueueStatsCache(rpc, QueueStatsPage.LEADER_STATS, this::leaderStats);
        remoteStats = queueStats;
        RemoteQueueStatsCache readerStats = streamReaderStats.startClusterSync(rpc);
        statsTicker =
                platform.threads()
                        .every(
                                "mainstay-far-figures",
                                STATS_POLL_INTERVAL,
                                () -> {
                                    queueStats.refresh();
                                    readerStats.refresh();
                                });
    }

    /// Streams that show topics.
    TopicStreamService topics() {
        return topics;
    }

    /// Deletes queues whose only copy was on a node that does not come back.
    ///
    /// @param removedNodes raft ids of those nodes
    void startOrphanedQueueCleanup(Supplier<Set<Integer>> removedNodes) {
        OrphanedQueueCleanup cleanup = new OrphanedQueueCleanup(removedNodes, this::topologyView, this::deleteQueue);
        orphanTicker = platform.threads().every("mainstay-lost-queues", ORPHAN_CHECK_INTERVAL, cleanup::deleteOrphanedQueues);
    }

    private SortedMap<Long, QueueStats> leaderStats() {
        SortedMap<Long, QueueStats> local = new TreeMap<>();
        TopologyView view = topologyView();
        stats.forEach(
                (id, current) -> {
                    QueueView queue = view.queue(id);
                    if (queue != null && hosted.isLeaderOf(queue.group())) {
                        local.put(id, current);
                    }
                });
        // The queues of delayed exchanges cannot be looked up by id.
        for (VhostView vhost : view.vhosts()) {
            for (QueueView queue : vhost.delayQueues()) {
                if (hosted.isLeaderOf(queue.group())) {
                    local.put(queue.id(), stats.getOrDefault(queue.id(), QueueStats.NONE));
                }
            }
        }
        return local;
    }

    private void deleteIndexFiles(int group) {
        try {
            FileBlockStore.deleteAll(platform.disk(), group);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to delete the queue index files of a raft group that was removed from this node",
                    e);
        }
    }

    /// Apply thread: from here on no change of the topology is missed.
    private void attachListeners(
            Collection<RaftGroup> groups,
            Topology localTopology,
            Consumer<TopologyMachine.Watcher> registerWatcher,
            CountDownLatch ready) {
        topologyNotifier.initialize(localTopology.view());
        registerWatcher.accept(topologyNotifier);
        for (RaftGroup group : groups) {
            QueueDispatcher dispatcher = dispatcher(group.id());
            machineFor(group.info()).setListener(dispatcher);
            TopologyReadBarrier readBarrier = hosted.get(group.id()).readBarrier();
            group.addListener(readBarrier);
            // Behind the listener's first word.
            group.execute(() -> readBarrier.whenReadyOrNotLeader(ready::countDown), ready::countDown);
        }
    }

    private final class QueueLeadershipListener implements RaftGroup.LeadershipListener {
        private final int group;
        private final QueueDispatcher dispatcher;

        QueueLeadershipListener(int group, QueueDispatcher dispatcher) {
            this.group = group;
            this.dispatcher = dispatcher;
        }

        @Override
        public void onLeadershipGained(int term) {
            terms.put(group, term);
            dispatcher.onLeadershipGained();
        }

        @Override
        public void onLeadershipLost(int term) {
            dispatcher.onLeadershipLost();
            RemoteQueueService remote = remoteQueues;
            if (remote != null) {
                remote.onLeadershipLost(group);
            }
        }
    }

    @Override
    public boolean awaitUnackedRecovery(int group, Runnable then) {
        requestTick();
        RemoteQueueService remote = remoteQueues;
        return remote != null
                && remote.awaitUnackedRecovery(group, terms.getOrDefault(group, 0), then);
    }

    /// Whether there is more to do soon.
    private boolean tick() {
        boolean busy = false;
        for (HostedQueueGroup hostedGroup : hosted.all()) {
            hostedGroup.readBarrier().tick();
            busy |= hostedGroup.dispatcher().tick();
        }
        RemoteQueueService remote = remoteQueues;
        if (remote != null) {
            busy |= remote.tick();
            if (!nodes.isSingleNode()) {
                hosted.all().forEach(hostedGroup -> enableLeaderForwarding(hostedGroup, remote));
            }
        }
        return busy;
    }

    @Override
    public void requestTick() {
        Threads.Ticker currentTicker = ticker;
        if (currentTicker != null) {
            currentTicker.wakeUp();
        }
    }

    /// As soon as others can lead the group its clients write as if another one did: then a change of the leader is no event.
    private void enableLeaderForwarding(HostedQueueGroup hostedGroup, RemoteQueueService remote) {
        int group = hostedGroup.id();
        if (!isLocalOnly(group) && forwardingGroups.add(group)) {
            hostedGroup.clientIngress().switchLog(remote.log(group));
        }
    }

    // --- for heads -------------------------------------------------------------------------------

    @Override
    public Topology topology() {
        return Check.present(topology, "Messaging has not been started");
    }

    @Override
    public ClientConnections clients() {
        return clients;
    }

    @Override
    public TrafficCounters traffic() {
        return traffic;
    }

    @Override
    public QueueSession openSession(Executor executor, String name) {
        return topics.wrap(new RoutingQueueSession(this, executor), executor);
    }

    @Override
    public QueueStats stats(QueueView queue) {
        QueueStats topicStats = topics.stats(queue);
        if (topicStats != null) {
            return topicStats;
        }
        RemoteQueueStatsCache remote = hosted.isLeaderOf(queue.group()) ? null : remoteStats;
        QueueStats reported = remote == null ? null : remote.find(queue.id());
        QueueStats atLeader = reported == null ? stats.getOrDefault(queue.id(), QueueStats.NONE) : reported;
        return queue.type() == QueueView.Type.STREAM ? streamReaderStats.addTo(queue.id(), atLeader) : atLeader;
    }

    @Override
    public Map<QueueView.Type, MessageCounts> counts() {
        return messageCounts.snapshot();
    }

    @Override
    public boolean isAvailable(QueueView queue) {
        HostedQueueGroup hostedGroup = hosted.find(queue.group());
        RemoteQueueService remote = remoteQueues;
        return hostedGroup != null && hostedGroup.dispatcher().isLeader()
                || remote != null && remote.isLeaderReachable(queue.group());
    }

    @Override
    public @Nullable QueuePlacement placement(QueueView queue) {
        HostedQueueGroup hostedGroup = hosted.find(queue.group());
        int hostNode = GroupKind.ownerNode(queue.group());
        if (nodes.isSingleNode() || hostedGroup == null && hostNode < 0) {
            return null;
        }
        GroupStatus status = hostedGroup == null ? null : hostedGroup.group().status();
        return status == null
                ? nodes.placement(List.of(hostNode), hostNode)
                : nodes.placement(status.voters(), status.leader());
    }

    @Override
    public DirectReplyForwarder replyForwarder() {
        return replyForwarder;
    }

    @Override
    public @Nullable MessageSpanFactory tracer() {
        return tracer;
    }

    // --- for dispatchers and sessions ------------------------------------------------------------

    @Override
    public long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(platform.clock().nanoTime());
    }

    @Override
    public ThrottledQueues throttledQueues() {
        return flowing;
    }

    @Override
    public long consumerTimeoutMs() {
        return consumerTimeoutMs;
    }

    @Override
    public TopologyView topologyView() {
        return topology().view();
    }

    @Override
    public Collection<QueueView> queuesOf(int group) {
        return topologyNotifier.queuesOf(group);
    }

    @Override
    public void proposeControl(
            int group, List<QueueCommand> commands, Durability level, Consumer<ProposalOutcome> done) {
        hosted.get(group).leaderIngress().proposeControl(commands, level, done);
    }

    @Override
    public void publish(
            OutgoingMessage message,
            List<QueueView> targets,
            PublishListener listener,
            QueueDispatcher dispatcher) {
        QueueSession session = openPublishSession(dispatcher);
        session.publish(message, targets, listener, 0);
        session.flush();
    }

    @Override
    public boolean awaitPendingPublishes(int group, Runnable then) {
        return hosted.get(group).clientIngress().awaitPendingPublishes(then);
    }

    @Override
    public QueueSession openPublishSession(QueueDispatcher dispatcher) {
        return topics.wrap(new RoutingQueueSession(this, dispatcher::submit), dispatcher::submit);
    }

    @Override
    public void deleteQueue(QueueView view, Runnable done) {
        deleteQueue(
                view,
                outcome -> {
                    if (!(outcome instanceof TopologyOutcome.Done)) {
                        LOG.warn(
                                "Failed to automatically delete queue '{}' in vhost '{}':"
                                        + " {}",
                                view.name(),
                                view.vhost(),
                                outcome);
                    }
                    done.run();
                });
    }

    @Override
    public void deleteQueue(QueueView queue, Consumer<TopologyOutcome> done) {
        topology()
                .change(new TopologyChange.DeleteQueue(queue.vhost(), queue.name(), queue.id()))
                .thenAccept(done);
    }

    @Override
    public void executeRead(Runnable work) {
        Check.present(readers, "Messaging has not been started").submit(work);
    }

    @Override
    public void reportStats(QueueView queue, QueueStats now) {
        QueueStats before = stats.put(queue.id(), now);
        messageCounts.add(queue.type(), now, before == null ? QueueStats.NONE : before);
    }

    @Override
    public void reportReplicaStats(QueueView stream, QueueStats readers) {
        if (topologyView().queue(stream.id()) == null) {
            streamReaderStats.remove(stream.id());
        } else {
            messageCounts.add(stream.type(), readers, streamReaderStats.put(stream.id(), readers));
        }
    }

    @Override
    public void removeStats(long queue) {
        stats.remove(queue);
    }

    @Override
    public LeaderSession openLeaderSession(int group, Executor executor) {
        RemoteQueueService remote = remoteQueues;
        if (remote != null && !isLocalOnly(group)) {
            return remote.openLeaderSession(group, executor);
        }
        LocalQueueSession localSession =
                new LocalQueueSession(hosted.get(group).leaderIngress(), dispatcher(group), executor);
        return remote == null || GroupKind.ownerNode(group) > 0
                ? localSession
                : remote.openLeaderSession(group, localSession, executor, () -> nodes.isSingleNode());
    }

    @Override
    public boolean hasRemoteLeader(int group) {
        GroupStatus status = hosted.get(group).group().status();
        return status.role() == RaftGroup.Role.FOLLOWER && status.leader() != nodes.self();
    }

    /// Who gives away what the queues of a raft group of this node hold.
    public QueueDispatcher dispatcher(int group) {
        return hosted.get(group).dispatcher();
    }

    @Override
    public QueueIngress ingress(int group) {
        RemoteQueueService remote = remoteQueues;
        return remote == null || isLocalOnly(group)
                ? hosted.get(group).clientIngress()
                : remote.ingress(group);
    }

    /// Whether only this node can lead it.
    private boolean isLocalOnly(int group) {
        HostedQueueGroup hostedGroup = hosted.find(group);
        return hostedGroup != null
                && (GroupKind.ownerNode(group) > 0
                        || nodes.isSingleNode()
                        || hostedGroup.group().status().voters().equals(List.of(nodes.self())));
    }

    @Override
    public void close() {
        Threads.Ticker currentTicker = ticker;
        if (currentTicker != null) {
            currentTicker.close();
        }
        if (statsTicker != null) {
            statsTicker.close();
        }
        if (orphanTicker != null) {
            orphanTicker.close();
        }
        if (remoteQueues != null) {
            remoteQueues.close();
        }
        if (readers != null) {
            readers.close();
        }
    }
}
