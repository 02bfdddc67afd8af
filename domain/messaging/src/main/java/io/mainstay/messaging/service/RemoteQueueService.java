package io.mainstay.messaging.service;

import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.ingress.ProposalBufferPool;
import io.mainstay.messaging.queue.ingress.UploadIdGenerator;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.remote.RpcSessionLink;
import io.mainstay.messaging.queue.remote.UnackedRecovery;
import io.mainstay.messaging.queue.remote.RemoteSessionManager;
import io.mainstay.messaging.queue.remote.QueueClusterView;
import io.mainstay.messaging.queue.remote.ServedSessionManager;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.WorkerPool;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Queues of raft groups that any node may lead, and those that this one leads as all reach them. A group without replicas has one node: an exclusive or non-durable queue lies
/// with the one that declared it, every other with the first node.
final class RemoteQueueService implements AutoCloseable {

    private static final Duration PING_INTERVAL = Duration.ofSeconds(1);

    private final RemoteSessionManager remoteSessions;
    private final UnackedRecovery unackedRecovery;
    private final ServedSessionManager servedSessions;
    private final WorkerPool worker;
    private final Threads.Handle pings;
    private final Map<Integer, QueueIngress> ingresses = new ConcurrentHashMap<>();
    private final ProposalBufferPool buffers = new ProposalBufferPool();
    private final UploadIdGenerator uploads;

    /// @param self raft id of this node
    /// @param kind of calls that are messaging's alone
    /// @param localQueues what this node has
    /// @param nodes raft ids of all whose clients may use queues that are led here
    /// @param timeout how long clients wait for a queue that nobody leads
    RemoteQueueService(
            int self,
            PeerCalls calls,
            CallKind kind,
            ServedSessionManager.Backend localQueues,
            QueueClusterView cluster,
            Supplier<Set<Integer>> nodes,
            Duration timeout,
            Platform platform) {
        LongSupplier nowMs = () -> TimeUnit.NANOSECONDS.toMillis(platform.clock().nanoTime());
        this.uploads = new UploadIdGenerator(platform.random().nextLong());
        this.worker = new WorkerPool(platform.threads(), "mainstay-far-queues", 1);
        RpcSessionLink link = new RpcSessionLink(self, calls, kind, platform.random()::nextLong, nowMs);
        this.remoteSessions =
                new RemoteSessionManager(
                        link, cluster, platform.random().nextLong(), nowMs, timeout.toMillis());
        this.unackedRecovery = new UnackedRecovery(link, nodes, cluster::isReachable, nowMs);
        this.servedSessions = new ServedSessionManager(link, localQueues, worker::submit, nowMs, remoteSessions, unackedRecovery);
        link.serve(remoteSessions, servedSessions);
        this.pings = platform.threads().every("mainstay-far-pings", PING_INTERVAL, link::tick);
    }

    /// Asks for the next [#tick] within milliseconds when somebody begins to wait for it.
    void setTickRequester(Runnable requestTick) {
        remoteSessions.setTickTrigger(requestTick);
    }

    /// Called every some milliseconds as long as somebody waits: so long clients wait at most until they go on where a queue is led anew.
    ///
    /// @return whether there is anybody to wait
    boolean tick() {
        remoteSessions.tick();
        unackedRecovery.tick();
        servedSessions.tick();
        return remoteSessions.hasPendingWork() || unackedRecovery.isInProgress() || servedSessions.hasPendingWork();
    }

    /// Whether somebody is known who leads the group and can be reached.
    boolean isLeaderReachable(int group) {
        return remoteSessions.hasReachableLeader(group);
    }

    /// @param executor the connection's event loop
    LeaderSession openLeaderSession(int group, Executor executor) {
        return remoteSessions.session(group, executor);
    }

    /// As above, for a raft group that only this node can lead, until others can.
    ///
    /// @param localSession the connection's session at this node
    /// @param isSingleNode whether there is no other node
    LeaderSession openLeaderSession(int group, LocalQueueSession localSession, Executor executor, BooleanSupplier isSingleNode) {
        return remoteSessions.session(group, localSession, executor, isSingleNode);
    }

    /// The way of messages into a log that another node may lead.
    QueueCommandLog log(int group) {
        return remoteSessions.log(group);
    }

    QueueIngress ingress(int group) {
        return ingresses.computeIfAbsent(group, id -> new QueueIngress(remoteSessions.log(id), buffers, uploads));
    }

    /// See [io.mainstay.messaging.queue.leader.DispatcherContext#awaitUnackedRecovery].
    ///
    /// @param term in which this node leads the group
    boolean awaitUnackedRecovery(int group, int term, Runnable then) {
        return unackedRecovery.start(group, term, then);
    }

    /// This node leads the group no more.
    void onLeadershipLost(int group) {
        servedSessions.onLeadershipLost(group);
    }

    @Override
    public void close() {
        pings.close();
        worker.close();
    }
}
