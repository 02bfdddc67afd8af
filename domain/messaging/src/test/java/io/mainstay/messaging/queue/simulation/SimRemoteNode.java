package io.mainstay.messaging.queue.simulation;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.queue.delay.DelayClock;
import io.mainstay.messaging.queue.flow.ThrottledQueues;
import io.mainstay.messaging.queue.ingress.ProposalBufferPool;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.ingress.UploadIdGenerator;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.queue.remote.QueueClusterView;
import io.mainstay.messaging.queue.remote.RemoteDeliveryBudget;
import io.mainstay.messaging.queue.remote.RemoteSessionManager;
import io.mainstay.messaging.queue.remote.ServedSessionManager;
import io.mainstay.messaging.queue.remote.UnackedRecovery;
import io.mainstay.messaging.queue.session.QueueGroupAccess;
import io.mainstay.messaging.queue.session.RoutingQueueSession;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A node that hosts no replicas and never fails. Its clients use queues on whichever node leads
/// them. With a [SimBroker], it is instead that broker's route to the leaders, and stops with it.
final class SimRemoteNode implements QueueGroupAccess, QueueClusterView, SimLinks.Endpoint {

    private static final long MS = 1_000_000;

    /// Longer than a simulation run.
    private static final long TIMEOUT_MS = 600_000;

    private static final int MAX_TASK_DELAY_NANOS = 400_000;
    private static final long TICK_NANOS = 20 * MS;

    final int id;
    private final QueueWorkload workload;
    private final int nodes;
    private final @Nullable SimBroker broker;
    private final RandomGenerator random;
    private final SimLinks links;
    private final RemoteSessionManager sessions;
    private final ServedSessionManager served;
    private final ThrottledQueues throttledQueues = new ThrottledQueues();
    private final Map<Integer, QueueIngress> ingresses = new TreeMap<>();
    private final ProposalBufferPool buffers = new ProposalBufferPool();
    private final UploadIdGenerator uploadIds;

    /// @param nodes the number of nodes with replicas, whose ids start at 1
    SimRemoteNode(
            int id,
            QueueWorkload workload,
            SimLinks links,
            int nodes,
            RandomGenerator random,
            @Nullable SimBroker broker) {
        this.broker = broker;
        this.id = id;
        this.workload = workload;
        this.links = links;
        this.nodes = nodes;
        this.random = random;
        this.uploadIds = new UploadIdGenerator(random.nextLong());
        var link = links.of(id);
        this.sessions =
                new RemoteSessionManager(
                        link, this, random.nextLong(), this::monotonicMs, TIMEOUT_MS);
        this.served =
                new ServedSessionManager(
                        link,
                        new EmptyBackend(),
                        executor(),
                        this::monotonicMs,
                        sessions,
                        new UnackedRecovery(link, Set::of, this::isReachable, this::monotonicMs));
        links.add(id, this, nodes);
        tick();
    }

    private void tick() {
        sessions.tick();
        runAfter(TICK_NANOS, this::tick);
    }

    /// Returns an executor that runs tasks sequentially, each after a short delay.
    Executor executor() {
        // An array, so that the lambda can update it.
        long[] last = {0};
        return task -> {
            last[0] = Math.max(last[0], workload.now() + random.nextInt(MAX_TASK_DELAY_NANOS));
            workload.runAfter(last[0] - workload.now(), task);
        };
    }

    QueueSession open() {
        return new RoutingQueueSession(this, executor());
    }

    /// Returns whether this node was disconnected so recently that its clients' unacked messages
    /// may have been redelivered.
    boolean wasRecentlyDisconnected() {
        return workload.now() - links.lastDisconnectNanos(id) < 4_000 * MS;
    }

    // --- connections to other nodes -------------------------------------------------------------

    @Override
    public boolean isAlive() {
        return broker == null || broker.host.isAlive();
    }

    @Override
    public void runAfter(long nanos, Runnable body) {
        if (broker == null) {
            workload.runAfter(nanos, body);
        } else {
            broker.host.schedule(nanos, body);
        }
    }

    @Override
    public void onRequest(int node, ByteBuffer frame) {
        served.onFrame(node, frame);
    }

    @Override
    public void onResponse(int node, ByteBuffer frame) {
        sessions.onFrame(node, frame);
    }

    @Override
    public void onDisconnected(int node) {
        sessions.onDisconnected(node);
        served.onDisconnected(node);
    }

    // --- cluster view ---------------------------------------------------------------------------

    /// Returns a random node, which is often not the leader.
    @Override
    public Leader leader(int group) {
        return new Leader(1 + random.nextInt(nodes), 0);
    }

    @Override
    public boolean isReachable(int node) {
        return links.isReachable(id, node);
    }

    @Override
    public @Nullable QueueDispatcher localReplica(int group) {
        return broker != null && broker.hosts(group) ? broker.dispatcher(group) : null;
    }

    @Override
    public long revision() {
        return workload.topology().view().revision();
    }

    @Override
    public boolean hasQueue(long queue) {
        return workload.topology().view().queue(queue) != null;
    }

    // --- access to queues -----------------------------------------------------------------------

    @Override
    public QueueIngress ingress(int group) {
        return ingresses.computeIfAbsent(
                group, key -> new QueueIngress(sessions.log(key), buffers, uploadIds));
    }

    @Override
    public LeaderSession openLeaderSession(int group, Executor executor) {
        return sessions.session(group, executor);
    }

    @Override
    public ThrottledQueues throttledQueues() {
        return throttledQueues;
    }

    @Override
    public DelayClock delayClock() {
        return broker == null ? workload.delayClock(1 + id % nodes) : broker.delayClock();
    }

    @Override
    public long monotonicMs() {
        return workload.now() / MS;
    }

    @Override
    public void deleteQueue(QueueView queue, Consumer<Result<TopologyUpdate>> done) {
        throw new UnsupportedOperationException();
    }

    /// The backend of a node that leads no group.
    private static final class EmptyBackend implements ServedSessionManager.Backend {
        @Override
        public RemoteDeliveryBudget deliveryBudget() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isLeader(int group) {
            return false;
        }

        @Override
        public LocalQueueSession openLocalSession(int group, Executor executor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public QueueCommandLog log(int group) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean knowsQueues(int group, long newestQueue, long revision) {
            return false;
        }

        @Override
        public @Nullable QueueView queue(long queue) {
            return null;
        }
    }
}
