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
import io.mainstay.messaging.api.Clients;
import io.mainstay.messaging.api.FarReplies;
import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.MessageTraces;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueuePlace;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.Traffic;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.flow.FlowingQueues;
import io.mainstay.messaging.queue.ingress.Ingress;
import io.mainstay.messaging.queue.ingress.ProposalBuffers;
import io.mainstay.messaging.queue.ingress.Uploads;
import io.mainstay.messaging.queue.leader.Dispatcher;
import io.mainstay.messaging.queue.leader.DispatcherPort;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalSession;
import io.mainstay.messaging.queue.remote.QueueFigures;
import io.mainstay.messaging.queue.session.GroupDoors;
import io.mainstay.messaging.queue.session.Session;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.queue.state.QueueMemory;
import io.mainstay.messaging.service.HostedQueues.Door;
import io.mainstay.messaging.topic.TopicStreams;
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

/// [Messaging] over the raft groups: a machine, an [Ingress] and a [Dispatcher] for each that holds queues.
public final class MessagingService
        implements Messaging, DispatcherPort, GroupDoors, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MessagingService.class);

    /// How exact time to live, delays and time-outs are.
    private static final Duration TICK = Duration.ofMillis(10);

    private static final Duration RESTING = Duration.ofMillis(Dispatcher.RESTING_MS);

    /// How old numbers of queues on other nodes may be.
    private static final Duration FIGURES = Duration.ofSeconds(2);

    /// How often it is looked for queues that are lost with their node.
    private static final Duration LOST = Duration.ofSeconds(5);

    /// Threads that read.
    private static final int READERS = 2;

    private final Platform platform;
    private final long consumerTimeoutMs;

    /// What all queues may take before they keep less in the heap: a sixteenth of it.
    private static final long QUEUE_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private final QueueMemory memory = new QueueMemory(QUEUE_BYTES);
    private final Map<Integer, QueueMachine> machines = new ConcurrentHashMap<>();

    private final HostedQueues hosted = new HostedQueues();

    /// Raft groups whose [clients][HostedQueues.Door#clients] write through whoever leads them.
    private final Set<Integer> moved = ConcurrentHashMap.newKeySet();

    private final Map<Long, QueueStats> stats = new ConcurrentHashMap<>();
    private final CountedMessages counted = new CountedMessages();
    private final Traffic traffic = new Traffic();
    private final ConnectedClients clients = new ConnectedClients(this::topologyView, traffic);
    private final TopologyFollower followed = new TopologyFollower(hosted, clients, traffic);
    private final FlowingQueues flowing = new FlowingQueues();
    private final @Nullable MessageTraces traces;
    private final TopicStreams topics;
    private volatile @Nullable Topology topology;
    private volatile Neighbours nodes = Neighbours.NONE;

    /// Terms in which this node leads groups.
    private final Map<Integer, Integer> terms = new ConcurrentHashMap<>();

    /// Read messages from the disk which are no longer in memory. Each queue asks for one piece at a time, a stream for two, so what waits there is bounded
    /// by the number of queues.
    private volatile @Nullable OtherNodes others;

    private @Nullable WorkerPool readers;

    private volatile Threads.@Nullable Ticker ticker;

    private volatile @Nullable FarFigures farFigures;
    private final StreamReaders readersHere = new StreamReaders();
    private volatile FarReplies replies = FarReplies.NONE;
    private Threads.@Nullable Handle figuresTicker;
    private Threads.@Nullable Handle lostTicker;

    /// Without traces. See the other constructor.
    public MessagingService(Platform platform, Duration consumerTimeout) {
        this(platform, consumerTimeout, null);
    }

    /// @param consumerTimeout how long a consumer may keep a delivery unsettled, for queues that do not say so themselves; zero: for ever
    /// @param traces `null`: nothing is traced
    public MessagingService(
            Platform platform, Duration consumerTimeout, @Nullable MessageTraces traces) {
        this.platform = platform;
        this.traces = traces;
        this.topics = new TopicStreams(platform.clock());
        this.consumerTimeoutMs = consumerTimeout.toMillis();
    }

    private String nameOf(long queue) {
        Topology served = topology;
        QueueView view = served == null ? null : served.view().queue(queue);
        return view == null
                ? "queue with id " + queue
                : "queue '%s' in vhost '%s'".formatted(view.name(), view.vhost());
    }

    /// The state machine of a group with queues.
    public QueueMachine machineFor(GroupInfo group) {
        return machines.computeIfAbsent(group.id(), this::machine);
    }

    private QueueMachine machine(int group) {
        QueueMachine machine = new QueueMachine(new FileBlockStore(platform, group), memory);
        machine.names(this::nameOf);
        return machine;
    }

    /// Begins to serve, after every group is served and what earlier lives left is applied. Groups are led here from then on, or not: leadership comes and goes.
    ///
    /// @param onTopology registers who is told of each new view on the apply thread, before and after readers see it
    /// @return false if the queues of groups that are led here could not be taken over within `most`
    public boolean start(
            RaftGroups all,
            Topology served,
            Consumer<TopologyMachine.Watcher> onTopology,
            Duration most)
            throws InterruptedException {
        topology = served;
        List<RaftGroup> groups =
                all.hosted().stream().filter(group -> machines.containsKey(group.id())).toList();
        all.removedGroupIds().forEach(this::forgetIndexes);
        readers = new WorkerPool(platform.threads(), "mainstay-reader", READERS);
        ProposalBuffers buffers = new ProposalBuffers();
        Uploads uploads = new Uploads(platform.random().nextLong());
        List<Door> doors = new ArrayList<>();
        for (RaftGroup group : groups) {
            Dispatcher dispatcher = new Dispatcher(group, machineFor(group.info()), this);
            TopologyFirst leadership =
                    new TopologyFirst(all.meta(), group, new Leadership(group.id(), dispatcher));
            doors.add(
                    new Door(
                            group,
                            new Ingress(leadership, buffers, uploads),
                            new Ingress(leadership, buffers, uploads),
                            dispatcher,
                            leadership));
        }
        hosted.open(doors);
        ticker = platform.threads().every("mainstay-queue-timer", TICK, RESTING, this::tick);
        CountDownLatch begun = new CountDownLatch(groups.size());
        all.meta().execute(() -> begin(groups, served, onTopology, begun), () -> {});
        return begun.await(most.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Reaches queues that lie with other nodes from here on, and serves those that ask for this node's. Before the start.
    ///
    /// @param kind of calls that are messaging's alone
    /// @param nodes raft ids of all nodes
    /// @param self raft id of this one
    /// @param reached whether a node can be
    /// @param named what people call a node
    /// @param patience how long clients wait for a queue that nobody leads
    void reach(
            PeerCalls calls,
            CallKind kind,
            Supplier<Set<Integer>> nodes,
            int self,
            IntPredicate reached,
            IntFunction<String> named,
            Duration patience) {
        Neighbours known = new Neighbours(self, nodes, reached, named);
        this.nodes = known;
        OtherNodes elsewhere =
                new OtherNodes(
                        self,
                        calls,
                        kind,
                        new OwnQueues(hosted, followed, this::topologyView),
                        new QueueLeaders(hosted, known, this::topologyView),
                        () -> known.isAlone() ? Set.of() : nodes.get(),
                        patience,
                        platform);
        elsewhere.hurryBy(this::hurry);
        others = elsewhere;
    }

    /// Knows numbers of queues that other nodes lead from here on, and tells those of its own; changes of the topology are answered when all show them. After the start.
    void share(PeerRpc questions) {
        replies = new PassedReplies(questions, platform.random().nextLong());
        clients.know(new FarClients(questions, clients, nodes.reached(), nodes.names()));
        TopologyEverywhere shared = new TopologyEverywhere(topology(), questions, nodes.reached());
        topology = shared;
        followed.share(shared);
        FarFigures figures = new FarFigures(questions, QueueFigures.LED, this::ownStats);
        farFigures = figures;
        FarFigures ofReaders = readersHere.share(questions);
        figuresTicker =
                platform.threads()
                        .every(
                                "mainstay-far-figures",
                                FIGURES,
                                () -> {
                                    figures.refresh();
                                    ofReaders.refresh();
                                });
    }

    /// Streams that show topics.
    TopicStreams topics() {
        return topics;
    }

    /// Deletes queues whose only copy was on a node that does not come back.
    ///
    /// @param removed raft ids of those nodes
    void forgetQueuesOf(Supplier<Set<Integer>> removed) {
        LostQueues lost = new LostQueues(removed, this::topologyView, this::deleteQueue);
        lostTicker = platform.threads().every("mainstay-lost-queues", LOST, lost::look);
    }

    private SortedMap<Long, QueueStats> ownStats() {
        SortedMap<Long, QueueStats> own = new TreeMap<>();
        TopologyView view = topologyView();
        stats.forEach(
                (id, known) -> {
                    QueueView queue = view.queue(id);
                    if (queue != null && hosted.leads(queue.group())) {
                        own.put(id, known);
                    }
                });
        // The queues of delayed exchanges cannot be looked up by id.
        for (VhostView vhost : view.vhosts()) {
            for (QueueView queue : vhost.delayQueues()) {
                if (hosted.leads(queue.group())) {
                    own.put(queue.id(), stats.getOrDefault(queue.id(), QueueStats.NONE));
                }
            }
        }
        return own;
    }

    private void forgetIndexes(int group) {
        try {
            FileBlockStore.deleteAll(platform.disk(), group);
        } catch (IOException e) {
            LOG.warn(
                    "queue indexes of a raft group that has left this node could not be deleted",
                    e);
        }
    }

    /// Apply thread: from here on no change of the topology is missed.
    private void begin(
            Collection<RaftGroup> groups,
            Topology served,
            Consumer<TopologyMachine.Watcher> onTopology,
            CountDownLatch begun) {
        followed.begin(served.view());
        onTopology.accept(followed);
        for (RaftGroup group : groups) {
            Dispatcher dispatcher = dispatcher(group.id());
            machineFor(group.info()).listener(dispatcher);
            TopologyFirst leadership = hosted.get(group.id()).leadership();
            group.addListener(leadership);
            // Behind the listener's first word.
            group.execute(() -> leadership.whenSettled(begun::countDown), begun::countDown);
        }
    }

    private final class Leadership implements RaftGroup.LeadershipListener {
        private final int group;
        private final Dispatcher dispatcher;

        Leadership(int group, Dispatcher dispatcher) {
            this.group = group;
            this.dispatcher = dispatcher;
        }

        @Override
        public void onLeadershipGained(int term) {
            terms.put(group, term);
            dispatcher.gained();
        }

        @Override
        public void onLeadershipLost(int term) {
            dispatcher.lost();
            OtherNodes elsewhere = others;
            if (elsewhere != null) {
                elsewhere.lost(group);
            }
        }
    }

    @Override
    public boolean awaitClaims(int group, Runnable then) {
        hurry();
        OtherNodes elsewhere = others;
        return elsewhere != null
                && elsewhere.awaitClaims(group, terms.getOrDefault(group, 0), then);
    }

    /// Whether there is more to do soon.
    private boolean tick() {
        boolean busy = false;
        for (Door door : hosted.all()) {
            door.leadership().tick();
            busy |= door.dispatcher().tick();
        }
        OtherNodes elsewhere = others;
        if (elsewhere != null) {
            busy |= elsewhere.tick();
            if (!nodes.isAlone()) {
                hosted.all().forEach(door -> letMove(door, elsewhere));
            }
        }
        return busy;
    }

    @Override
    public void hurry() {
        Threads.Ticker ticking = ticker;
        if (ticking != null) {
            ticking.wakeUp();
        }
    }

    /// As soon as others can lead the group its clients write as if another one did: then a change of the leader is no event.
    private void letMove(Door door, OtherNodes elsewhere) {
        int group = door.id();
        if (!isOwn(group) && moved.add(group)) {
            door.clients().moveTo(elsewhere.log(group));
        }
    }

    // --- for heads -------------------------------------------------------------------------------

    @Override
    public Topology topology() {
        return Check.present(topology, "messaging is asked before its start");
    }

    @Override
    public Clients clients() {
        return clients;
    }

    @Override
    public Traffic traffic() {
        return traffic;
    }

    @Override
    public QueueSession open(Executor executor, String name) {
        return topics.over(new Session(this, executor), executor);
    }

    @Override
    public QueueStats stats(QueueView queue) {
        QueueStats ofTopic = topics.stats(queue);
        if (ofTopic != null) {
            return ofTopic;
        }
        FarFigures elsewhere = hosted.leads(queue.group()) ? null : farFigures;
        QueueStats told = elsewhere == null ? null : elsewhere.of(queue.id());
        QueueStats led = told == null ? stats.getOrDefault(queue.id(), QueueStats.NONE) : told;
        return queue.type() == QueueView.Type.STREAM ? readersHere.addTo(queue.id(), led) : led;
    }

    @Override
    public Map<QueueView.Type, MessageCounts> counts() {
        return counted.now();
    }

    @Override
    public boolean isUp(QueueView queue) {
        Door door = hosted.find(queue.group());
        OtherNodes elsewhere = others;
        return door != null && door.dispatcher().leading()
                || elsewhere != null && elsewhere.reaches(queue.group());
    }

    @Override
    public @Nullable QueuePlace place(QueueView queue) {
        Door door = hosted.find(queue.group());
        int home = GroupKind.ownerNode(queue.group());
        if (nodes.isAlone() || door == null && home < 0) {
            return null;
        }
        GroupStatus status = door == null ? null : door.group().status();
        return status == null
                ? nodes.place(List.of(home), home)
                : nodes.place(status.voters(), status.leader());
    }

    @Override
    public FarReplies replies() {
        return replies;
    }

    @Override
    public @Nullable MessageTraces traces() {
        return traces;
    }

    // --- for dispatchers and sessions ------------------------------------------------------------

    @Override
    public long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(platform.clock().nanoTime());
    }

    @Override
    public FlowingQueues flowing() {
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
        return followed.queuesOf(group);
    }

    @Override
    public void control(
            int group, List<QueueCommand> commands, Durability level, Consumer<ProposalOutcome> done) {
        hosted.get(group).ingress().control(commands, level, done);
    }

    @Override
    public void publish(
            OutgoingMessage message,
            List<QueueView> targets,
            PublishListener listener,
            Dispatcher dispatcher) {
        QueueSession session = publisher(dispatcher);
        session.publish(message, targets, listener, 0);
        session.flush();
    }

    @Override
    public boolean awaitTaken(int group, Runnable then) {
        return hosted.get(group).clients().awaitTaken(then);
    }

    @Override
    public QueueSession publisher(Dispatcher dispatcher) {
        return topics.over(new Session(this, dispatcher::submit), dispatcher::submit);
    }

    @Override
    public void deleteQueue(QueueView view, Runnable done) {
        deleteQueue(
                view,
                outcome -> {
                    if (!(outcome instanceof TopologyOutcome.Done)) {
                        LOG.warn(
                                "queue '{}' in vhost '{}' was to be deleted by itself and is not:"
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
    public void read(Runnable work) {
        Check.present(readers, "messaging is asked before its start").submit(work);
    }

    @Override
    public void stats(QueueView queue, QueueStats now) {
        QueueStats before = stats.put(queue.id(), now);
        counted.add(queue.type(), now, before == null ? QueueStats.NONE : before);
    }

    @Override
    public void readHere(QueueView stream, QueueStats readers) {
        if (topologyView().queue(stream.id()) == null) {
            readersHere.forget(stream.id());
        } else {
            counted.add(stream.type(), readers, readersHere.put(stream.id(), readers));
        }
    }

    @Override
    public void forget(long queue) {
        stats.remove(queue);
    }

    @Override
    public LeaderSession leader(int group, Executor executor) {
        OtherNodes elsewhere = others;
        if (elsewhere != null && !isOwn(group)) {
            return elsewhere.leader(group, executor);
        }
        LocalSession here =
                new LocalSession(hosted.get(group).ingress(), dispatcher(group), executor);
        return elsewhere == null || GroupKind.ownerNode(group) > 0
                ? here
                : elsewhere.leader(group, here, executor, () -> nodes.isAlone());
    }

    @Override
    public boolean isLedElsewhere(int group) {
        GroupStatus status = hosted.get(group).group().status();
        return status.role() == RaftGroup.Role.FOLLOWER && status.leader() != nodes.self();
    }

    /// Who gives away what the queues of a raft group of this node hold.
    public Dispatcher dispatcher(int group) {
        return hosted.get(group).dispatcher();
    }

    @Override
    public Ingress ingress(int group) {
        OtherNodes elsewhere = others;
        return elsewhere == null || isOwn(group)
                ? hosted.get(group).clients()
                : elsewhere.ingress(group);
    }

    /// Whether only this node can lead it.
    private boolean isOwn(int group) {
        Door door = hosted.find(group);
        return door != null
                && (GroupKind.ownerNode(group) > 0
                        || nodes.isAlone()
                        || door.group().status().voters().equals(List.of(nodes.self())));
    }

    @Override
    public void close() {
        Threads.Ticker ticking = ticker;
        if (ticking != null) {
            ticking.close();
        }
        if (figuresTicker != null) {
            figuresTicker.close();
        }
        if (lostTicker != null) {
            lostTicker.close();
        }
        if (others != null) {
            others.close();
        }
        if (readers != null) {
            readers.close();
        }
    }
}
