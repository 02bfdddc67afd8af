package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.flow.FlowingQueues;
import io.mainstay.messaging.queue.ingress.CommandLog;
import io.mainstay.messaging.queue.ingress.Ingress;
import io.mainstay.messaging.queue.ingress.ProposalBuffers;
import io.mainstay.messaging.queue.ingress.Uploads;
import io.mainstay.messaging.queue.leader.Dispatcher;
import io.mainstay.messaging.queue.leader.DispatcherPort;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalSession;
import io.mainstay.messaging.queue.remote.Claims;
import io.mainstay.messaging.queue.remote.FarSessions;
import io.mainstay.messaging.queue.remote.KnownCluster;
import io.mainstay.messaging.queue.remote.ServedSessions;
import io.mainstay.messaging.queue.remote.SessionLink;
import io.mainstay.messaging.queue.session.GroupDoors;
import io.mainstay.messaging.queue.session.Session;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.service.KnownQueues;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// One life of a node's messaging: dispatchers, ingresses and sessions of production; readers and event loops are events of the simulation.
final class SimBroker implements DispatcherPort, GroupDoors {

    static final int LONGEST_TURN_NANOS = 400_000;

    private static final int LONGEST_READ_NANOS = 3_000_000;
    private static final long TICK_NANOS = 10_000_000;

    /// A change of the topology is known everywhere within so long.
    private static final int LONGEST_CHANGE_NANOS = 3_000_000;

    final SimHost host;
    private final QueueWorkload workload;
    private final SimTopology topology;
    private final List<QueueMachine> machines;
    private final MessageBook book;
    private final QueuePlant plant;
    private final List<Ingress> ingresses = new ArrayList<>();
    private final List<Dispatcher> dispatchers = new ArrayList<>();
    private final FlowingQueues flowing = new FlowingQueues();
    private final KnownQueues known = new KnownQueues();
    private final Map<Long, Long> goneNanos = new HashMap<>();
    private final Set<Long> notDeleted = new HashSet<>();
    private final Uploads uploads;
    private final ServedSessions served;
    private final Claims claims;

    /// For clients of this node that read streams from its copy.
    private final FarSessions copies;

    private final Map<Long, QueueStats> latest = new HashMap<>();
    private TopologyView seen;

    /// @param machines of the data groups
    SimBroker(SimHost host, QueueWorkload workload, List<QueueMachine> machines, QueuePlant plant) {
        this.plant = plant;
        this.host = host;
        this.workload = workload;
        this.topology = workload.topology();
        this.machines = machines;
        this.book = workload.book();
        this.uploads = new Uploads(host.random().nextLong());
        this.seen = topology.view();
        known.update(seen);
        SimLinks links = workload.links();
        SessionLink link = links.of(host.node());
        Set<Integer> far = new TreeSet<>();
        for (int i = 0; i < QueueWorkload.FARS; i++) {
            far.add(QueueWorkload.FIRST_FAR + i);
        }
        claims =
                new Claims(
                        link,
                        () -> far,
                        node -> links.answers(host.node(), node),
                        this::monotonicMs);
        copies =
                new FarSessions(
                        link, new OwnCopies(), host.random().nextLong(), this::monotonicMs, 0);
        served =
                new ServedSessions(
                        link,
                        new Doors(),
                        host.eventLoop(LONGEST_TURN_NANOS),
                        this::monotonicMs,
                        copies,
                        claims);
        links.started(host.node(), new Life());
    }

    /// As nodes without members reach this one.
    private final class Life implements SimLinks.End {
        @Override
        public boolean lives() {
            return host.isAlive();
        }

        @Override
        public void in(long nanos, Runnable body) {
            host.schedule(nanos, body);
        }

        @Override
        public void asked(int node, ByteBuffer frame) {
            served.received(node, frame);
        }

        @Override
        public void told(int node, ByteBuffer frame) {
            throw new IllegalStateException("this node asks nothing");
        }

        @Override
        public void ended(int node) {
            served.ended(node);
        }
    }

    /// Clients of this node need to know nobody else, since they go to the leader themselves.
    private final class OwnCopies implements KnownCluster {
        @Override
        public Dispatcher copy(int group) {
            return dispatcher(group);
        }

        @Override
        public @Nullable Leader leader(int group) {
            return null;
        }

        @Override
        public boolean answers(int node) {
            return false;
        }

        @Override
        public long revision() {
            return 0;
        }

        @Override
        public boolean hasQueue(long id) {
            return false;
        }
    }

    private final class Doors implements ServedSessions.Doors {
        @Override
        public boolean leads(int group) {
            return group <= dispatchers.size() && dispatcher(group).leading();
        }

        @Override
        public LocalSession leader(int group, Executor executor) {
            return LocalSession.lasting(ingress(group), dispatcher(group), executor);
        }

        @Override
        public CommandLog log(int group) {
            return ingress(group).log();
        }

        @Override
        public boolean knows(int group, long newestQueue, long revision) {
            return newestQueue <= dispatcher(group).newestQueue() || revision <= seen.revision();
        }

        @Override
        public @Nullable QueueView queue(long id) {
            return seen.queue(id);
        }
    }

    @Override
    public boolean awaitClaims(int group, Runnable then) {
        return plant.awaitsClaims()
                && claims.await(group, Math.max(0, host.leadingTerm(group)), then);
    }

    void start() {
        ProposalBuffers buffers = new ProposalBuffers();
        for (int group = 1; group <= topology.groups; group++) {
            RaftGroup door = host.group(group);
            ingresses.add(new Ingress(CommandLog.of(door), buffers, uploads));
            dispatchers.add(new Dispatcher(door, machines.get(group - 1), this));
        }
        for (int group = 1; group <= topology.groups; group++) {
            Dispatcher dispatcher = dispatcher(group);
            machine(group).listener(dispatcher);
            int id = group;
            host.group(group)
                    .addListener(
                            new RaftGroup.LeadershipListener() {
                                @Override
                                public void onLeadershipGained(int term) {
                                    book.ledAnew(id);
                                    plant.gained(machine(id));
                                    // Who leads must not take a queue for gone that it has not
                                    // heard of.
                                    see();
                                    topology.passing().stream()
                                            .filter(queue -> queue.group() == id)
                                            .forEach(
                                                    queue ->
                                                            workload.consumers()
                                                                    .used(
                                                                            queue.id(),
                                                                            host.nanos()));
                                    dispatcher.gained();
                                }

                                @Override
                                public void onLeadershipLost(int term) {
                                    dispatcher.lost();
                                    served.lost(id);
                                }
                            });
        }
        host.every(TICK_NANOS, this::tick);
    }

    private void tick() {
        dispatchers.forEach(Dispatcher::tick);
        claims.tick();
        served.tick();
    }

    QueueMachine machine(int group) {
        return machines.get(group - 1);
    }

    QueueSession open() {
        return new Session(this, host.eventLoop(LONGEST_TURN_NANOS));
    }

    QueueSession openToRead() {
        return new Session(this, plant.reader(host.eventLoop(LONGEST_TURN_NANOS)));
    }

    /// Reads from this node's copy, whoever leads. Where that is none to read from, the session is given nothing more.
    QueueSession openToReadCopy() {
        return new Session(new CopyDoors(), plant.reader(host.eventLoop(LONGEST_TURN_NANOS)));
    }

    private final class CopyDoors implements GroupDoors {
        @Override
        public Ingress ingress(int group) {
            return SimBroker.this.ingress(group);
        }

        @Override
        public LeaderSession leader(int group, Executor executor) {
            return copies.session(group, executor);
        }

        @Override
        public FlowingQueues flowing() {
            return flowing;
        }

        @Override
        public long monotonicMs() {
            return SimBroker.this.monotonicMs();
        }

        @Override
        public void deleteQueue(QueueView queue, Consumer<TopologyOutcome> done) {
            SimBroker.this.deleteQueue(queue, done);
        }
    }

    /// What a client commits, as the queues hear of it.
    Transaction transaction(Transaction sound) {
        return plant.transaction(sound);
    }

    // --- the topology ----------------------------------------------------------------------------

    /// It has changed: this node sees that in a moment.
    void topologyChanged() {
        host.schedule(host.random().nextInt(LONGEST_CHANGE_NANOS), this::see);
    }

    private void see() {
        if (seen == topology.view()) {
            return;
        }
        seen = topology.view();
        known.update(seen)
                .forEach(
                        (group, difference) -> {
                            difference.gone().forEach(id -> goneNanos.put(id, host.nanos()));
                            dispatcher(group)
                                    .topologyChanged(
                                            difference.changed().stream()
                                                    .map(plant::known)
                                                    .toList(),
                                            difference.gone());
                            host.schedule(
                                    ConsumerBook.ON_THE_WAY_NANOS,
                                    () ->
                                            workload.consumers()
                                                    .gone(host, difference.gone(), group));
                        });
    }

    /// When this node saw that the queue is deleted; far ahead if it did not.
    long goneNanos(long queue) {
        return goneNanos.getOrDefault(queue, Long.MAX_VALUE / 2);
    }

    /// Whether it was to delete the queue and could not, which happens once.
    boolean couldNotDelete(long queue) {
        return notDeleted.contains(queue);
    }

    private void delete(QueueView queue, Consumer<TopologyOutcome> done) {
        if (host.random().nextInt(4) == 0 && notDeleted.add(queue.id())) {
            host.schedule(
                    host.random().nextInt(LONGEST_CHANGE_NANOS),
                    () -> done.accept(new TopologyOutcome.Unknown("meta is led by nobody")));
            return;
        }
        host.scheduleExternal(
                host.random().nextInt(LONGEST_CHANGE_NANOS),
                () -> {
                    workload.delete(queue);
                    host.schedule(
                            host.random().nextInt(LONGEST_CHANGE_NANOS),
                            () -> {
                                see();
                                done.accept(TopologyOutcome.Done.CHANGED);
                            });
                });
    }

    /// By this node's clock.
    long nowMs() {
        return host.platform().clock().wallMs();
    }

    @Override
    public long monotonicMs() {
        return host.nanos() / 1_000_000;
    }

    @Override
    public FlowingQueues flowing() {
        return flowing;
    }

    @Override
    public long consumerTimeoutMs() {
        return 0;
    }

    @Override
    public TopologyView topologyView() {
        return seen;
    }

    @Override
    public Collection<QueueView> queuesOf(int group) {
        return known.of(group).stream().map(plant::known).toList();
    }

    @Override
    public void control(
            int group, List<QueueCommand> commands, Durability level, Consumer<ProposalOutcome> done) {
        ingress(group).control(commands, level, done);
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
        return ingress(group).awaitTaken(then);
    }

    @Override
    public QueueSession publisher(Dispatcher dispatcher) {
        return new Session(this, dispatcher::submit);
    }

    @Override
    public void deleteQueue(QueueView view, Runnable done) {
        String objection = workload.consumers().objection(host, view);
        // A dispatcher survives an exception of its turn.
        host.schedule(0, () -> require(objection == null, "%s", objection));
        book.counts.left++;
        delete(view, outcome -> done.run());
    }

    @Override
    public void deleteQueue(QueueView queue, Consumer<TopologyOutcome> done) {
        delete(queue, done);
    }

    @Override
    public void read(Runnable work) {
        host.schedule(host.random().nextInt(LONGEST_READ_NANOS), work);
    }

    @Override
    public void stats(QueueView queue, QueueStats stats) {
        latest.put(queue.id(), stats);
    }

    /// Of a queue that this node leads, or led.
    String shown(long queue) {
        QueueStats stats = latest.getOrDefault(queue, QueueStats.NONE);
        return "%d ready, %d in hand, %d consumers"
                .formatted(stats.ready(), stats.unacked(), stats.consumers());
    }

    @Override
    public void forget(long queue) {}

    @Override
    public LeaderSession leader(int group, Executor executor) {
        return new LocalSession(ingress(group), dispatcher(group), executor);
    }

    public Dispatcher dispatcher(int group) {
        return dispatchers.get(group - 1);
    }

    @Override
    public Ingress ingress(int group) {
        return ingresses.get(group - 1);
    }

    Uploads uploads() {
        return uploads;
    }
}
