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
import io.mainstay.kernel.rpc.PeerRpc;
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
import io.mainstay.messaging.queue.ingress.ProposalBufferPool;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.ingress.UploadIdGenerator;
import io.mainstay.messaging.queue.leader.DispatcherContext;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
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

/// Implements [Messaging] on the raft groups. Each group that stores queues has a state machine, an
/// [QueueIngress] and a [QueueDispatcher].
public final class MessagingService
        implements Messaging, DispatcherContext, QueueGroupAccess, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MessagingService.class);

    /// The timer resolution for TTLs, delays and timeouts.
    private static final Duration TICK = Duration.ofMillis(10);

    private static final Duration IDLE_TICK = Duration.ofMillis(QueueDispatcher.IDLE_TICK_MS);

    /// The maximum age of the stats of queues on other nodes.
    private static final Duration STATS_POLL_INTERVAL = Duration.ofSeconds(2);

    /// The interval between checks for queues whose node was removed.
    private static final Duration ORPHAN_CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final int READER_THREADS = 2;

    private final Platform platform;
    private final long consumerTimeoutMs;

    /// The heap that all queues together may use before they keep less in memory: one sixteenth of
    /// the maximum.
    private static final long QUEUE_MEMORY_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private final QueueMemory memory = new QueueMemory(QUEUE_MEMORY_BYTES);
    private final Map<Integer, QueueMachine> machines = new ConcurrentHashMap<>();

    private final HostedQueueGroups hosted = new HostedQueueGroups();

    /// The raft groups whose [client writes][HostedQueueGroups.HostedQueueGroup#clientIngress] are
    /// sent to the current leader, whichever node that is.
    private final Set<Integer> forwardingGroups = ConcurrentHashMap.newKeySet();

    private final Map<Long, QueueStats> stats = new ConcurrentHashMap<>();
    private final MessageCountAccumulator messageCounts = new MessageCountAccumulator();
    private final TrafficCounters traffic = new TrafficCounters();
    private final ClientConnectionTracker clients =
            new ClientConnectionTracker(this::topologyView, traffic);
    private final TopologyChangeNotifier topologyNotifier =
            new TopologyChangeNotifier(hosted, clients, traffic);
    private final ThrottledQueues flowing = new ThrottledQueues();
    private final @Nullable MessageSpanFactory tracer;
    private final TopicStreamService topics;
    private volatile @Nullable Topology topology;
    private volatile MessagingClusterView nodes = MessagingClusterView.NONE;

    /// The term in which this node leads each group.
    private final Map<Integer, Integer> terms = new ConcurrentHashMap<>();

    /// Access to queues through other nodes; `null` until [#connectToPeers].
    ///
    /// The `readers` below load messages that are no longer in memory from disk. A queue has one
    /// read pending at a time and a stream two, so their backlog is bounded by the number of
    /// queues.
    private volatile @Nullable RemoteQueueService remoteQueues;

    private @Nullable WorkerPool readers;

    private volatile Threads.@Nullable Ticker ticker;

    private volatile @Nullable RemoteQueueStatsCache remoteStats;
    private final StreamReaderStats streamReaderStats = new StreamReaderStats();
    private volatile DirectReplyForwarder replyForwarder = DirectReplyForwarder.NONE;
    private Threads.@Nullable Handle statsTicker;
    private Threads.@Nullable Handle orphanTicker;

    /// Creates the service without tracing.
    public MessagingService(Platform platform, Duration consumerTimeout) {
        this(platform, consumerTimeout, null);
    }

    /// @param consumerTimeout the default time within which a consumer must settle a delivery; zero
    ///     for no timeout
    /// @param tracer `null` if tracing is off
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

    /// Returns the queue state machine of a raft group, creating it on first use.
    public QueueMachine machineFor(GroupInfo group) {
        return machines.computeIfAbsent(group.id(), this::newMachine);
    }

    private QueueMachine newMachine(int group) {
        QueueMachine machine = new QueueMachine(new FileBlockStore(platform, group), memory);
        machine.setQueueNames(this::describeQueue);
        return machine;
    }

    /// Starts serving. Call it after every raft group is running and has applied the entries of
    /// earlier runs. From then on this node may gain or lose the leadership of any group.
    ///
    /// @param registerWatcher registers a watcher that is notified on the apply thread before and
    ///     after each new view becomes visible
    /// @return false if the queues of the groups that this node leads were not ready within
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
                    new TopologyReadBarrier(
                            all.meta(), group, new QueueLeadershipListener(group.id(), dispatcher));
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
        all.meta()
                .execute(
                        () -> attachListeners(groups, localTopology, registerWatcher, ready),
                        () -> {});
        return ready.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Enables access to queues on other nodes, and serves their requests for this node's queues.
    /// Call it before [#start].
    ///
    /// @param kind the kind of peer call that is reserved for messaging
    /// @param nodes supplies the raft ids of all nodes
    /// @param self this node's raft id
    /// @param reachable tests whether a node is reachable
    /// @param nodeNames maps a node id to its display name
    /// @param timeout how long clients wait for a queue without a leader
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

    /// Starts exchanging queue stats with the other nodes. From now on a topology change completes
    /// only when it is visible on all nodes. Call it after [#start].
    void startClusterSync(PeerRpc rpc) {
        replyForwarder = new RpcDirectReplyForwarder(rpc, platform.random().nextLong());
        clients.setRemoteConnections(
                new RemoteClientConnections(rpc, clients, nodes.reachable(), nodes.nodeNames()));
        ClusterWideTopology clusterTopology =
                new ClusterWideTopology(topology(), rpc, nodes.reachable());
        topology = clusterTopology;
        topologyNotifier.setClusterTopology(clusterTopology);
        RemoteQueueStatsCache queueStats =
                new RemoteQueueStatsCache(rpc, QueueStatsPage.LEADER_STATS, this::leaderStats);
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

    /// Returns the service for topic-backed streams.
    TopicStreamService topics() {
        return topics;
    }

    /// Starts the periodic deletion of queues whose only replica was on a removed node.
    ///
    /// @param removedNodes supplies the raft ids of the removed nodes
    void startOrphanedQueueCleanup(Supplier<Set<Integer>> removedNodes) {
        OrphanedQueueCleanup cleanup =
                new OrphanedQueueCleanup(removedNodes, this::topologyView, this::deleteQueue);
        orphanTicker =
                platform.threads()
                        .every(
                                "mainstay-lost-queues",
                                ORPHAN_CHECK_INTERVAL,
                                cleanup::deleteOrphanedQueues);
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

    /// Runs on the apply thread, so that no topology change is missed from this point on.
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
            // Queued after the listener's first notification.
            group.execute(
                    () -> readBarrier.whenReadyOrNotLeader(ready::countDown), ready::countDown);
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

    /// Returns whether more work is due soon.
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

    /// Sends client writes through the remote path as soon as another node could lead the group, so
    /// that a leader change is transparent to clients.
    private void enableLeaderForwarding(HostedQueueGroup hostedGroup, RemoteQueueService remote) {
        int group = hostedGroup.id();
        if (!isLocalOnly(group) && forwardingGroups.add(group)) {
            hostedGroup.clientIngress().switchLog(remote.log(group));
        }
    }

    // --- API for heads ---------------------------------------------------------------------------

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
        QueueStats atLeader =
                reported == null ? stats.getOrDefault(queue.id(), QueueStats.NONE) : reported;
        return queue.type() == QueueView.Type.STREAM
                ? streamReaderStats.addTo(queue.id(), atLeader)
                : atLeader;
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

    // --- API for dispatchers and sessions --------------------------------------------------------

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
            int group,
            List<QueueCommand> commands,
            Durability level,
            Consumer<ProposalOutcome> done) {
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
                                "Failed to automatically delete queue '{}' in vhost '{}':" + " {}",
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
                new LocalQueueSession(
                        hosted.get(group).leaderIngress(), dispatcher(group), executor);
        return remote == null || GroupKind.ownerNode(group) > 0
                ? localSession
                : remote.openLeaderSession(
                        group, localSession, executor, () -> nodes.isSingleNode());
    }

    @Override
    public boolean hasRemoteLeader(int group) {
        GroupStatus status = hosted.get(group).group().status();
        return status.role() == RaftGroup.Role.FOLLOWER && status.leader() != nodes.self();
    }

    /// Returns the dispatcher that delivers the messages of a locally hosted raft group.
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

    /// Whether only this node can lead the group.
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
