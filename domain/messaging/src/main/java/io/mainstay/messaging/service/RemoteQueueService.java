package io.mainstay.messaging.service;

import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.messaging.queue.ingress.ProposalBufferPool;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.ingress.UploadIdGenerator;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.remote.QueueClusterView;
import io.mainstay.messaging.queue.remote.RemoteSessionManager;
import io.mainstay.messaging.queue.remote.RpcSessionLink;
import io.mainstay.messaging.queue.remote.ServedSessionManager;
import io.mainstay.messaging.queue.remote.UnackedRecovery;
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

/// Connects this node's clients to queues that any node may lead, and serves the queues that this
/// node leads to all nodes.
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

    /// @param self this node's raft id
    /// @param kind the kind of peer call that is reserved for messaging
    /// @param localQueues the queues on this node
    /// @param nodes supplies the raft ids of all nodes whose clients may use queues led by this
    ///     node
    /// @param timeout how long clients wait for a queue without a leader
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
        this.worker = new WorkerPool(platform.threads(), "mainstay-remote-queues", 1);
        RpcSessionLink link =
                new RpcSessionLink(self, calls, kind, platform.random()::nextLong, nowMs);
        this.remoteSessions =
                new RemoteSessionManager(
                        link, cluster, platform.random().nextLong(), nowMs, timeout.toMillis());
        this.unackedRecovery = new UnackedRecovery(link, nodes, cluster::isReachable, nowMs);
        this.servedSessions =
                new ServedSessionManager(
                        link, localQueues, worker::submit, nowMs, remoteSessions, unackedRecovery);
        remoteSessions.setPublishBarrier(
                (group, then) -> ingress(group).awaitPendingPublishes(then));
        link.serve(remoteSessions, servedSessions);
        this.pings = platform.threads().every("mainstay-remote-pings", PING_INTERVAL, link::tick);
    }

    /// Sets the callback that requests a [#tick] within milliseconds when a client starts to wait
    /// for one.
    void setTickRequester(Runnable requestTick) {
        remoteSessions.setTickTrigger(requestTick);
    }

    /// Called every few milliseconds while anything is waiting. That interval bounds the delay
    /// until clients resume on a queue's new leader.
    ///
    /// @return whether anything is still waiting
    boolean tick() {
        remoteSessions.tick();
        unackedRecovery.tick();
        servedSessions.tick();
        return remoteSessions.hasPendingWork()
                || unackedRecovery.isInProgress()
                || servedSessions.hasPendingWork();
    }

    void releaseIfOwnerIsLost(long queue, int group, Runnable then) {
        remoteSessions.releaseIfOwnerIsLost(queue, group, then);
    }

    /// Whether the group has a known, reachable leader.
    boolean isLeaderReachable(int group) {
        return remoteSessions.hasReachableLeader(group);
    }

    /// @param executor the connection's event loop
    LeaderSession openLeaderSession(int group, Executor executor) {
        return remoteSessions.session(group, executor);
    }

    /// Opens a session for a raft group that only this node can lead until other nodes join.
    ///
    /// @param localSession the connection's session on this node
    /// @param isSingleNode whether there is no other node
    LeaderSession openLeaderSession(
            int group,
            LocalQueueSession localSession,
            Executor executor,
            BooleanSupplier isSingleNode) {
        return remoteSessions.session(group, localSession, executor, isSingleNode);
    }

    /// Returns the command log of a group that another node may lead.
    QueueCommandLog log(int group) {
        return remoteSessions.log(group);
    }

    QueueIngress ingress(int group) {
        return ingresses.computeIfAbsent(
                group, id -> new QueueIngress(remoteSessions.log(id), buffers, uploads));
    }

    /// See [io.mainstay.messaging.queue.leader.DispatcherContext#awaitUnackedRecovery].
    ///
    /// @param term the term in which this node leads the group
    boolean awaitUnackedRecovery(int group, int term, Runnable then) {
        return unackedRecovery.start(group, term, then);
    }

    /// Called when this node loses the group's leadership.
    void onLeadershipLost(int group) {
        servedSessions.onLeadershipLost(group);
    }

    @Override
    public void close() {
        pings.close();
        worker.close();
    }
}
