package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.queue.remote.FrameSplitter.SessionPayload;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Manages the sessions of this node's connections with queues whose leader is another node.
/// Thread-safe.
public final class RemoteSessionManager {

    /// The session id of node-level requests.
    static final long NODE_SESSION = 0;

    final LostQueueDeleter lostQueues;

    private final SessionLink link;
    private final QueueClusterView cluster;
    private final LongSupplier nowMs;
    private final long leaderTimeoutMs;

    /// The last id assigned. Ids differ from those of an earlier process, which a leader may still
    /// know.
    private final AtomicLong lastId;

    private final Map<Long, LeaderChannel> openChannels = new ConcurrentHashMap<>();

    /// All channels that have been used and are not closed, by raft group.
    private final Map<Integer, Set<LeaderChannel>> channelsByGroup = new ConcurrentHashMap<>();

    /// Sessions that may have to fail over from the local leader, by raft group.
    private final Map<Integer, Set<FailoverSession>> failoverSessions = new ConcurrentHashMap<>();

    /// The channels that wait for a leader, and since when. An entry changes only under its
    /// channel's lock; otherwise a removal could undo the wait that a later disconnect began.
    private final Map<LeaderChannel, Long> awaitingLeader =
            new ConcurrentSkipListMap<>(LeaderChannel.CREATION_ORDER);

    /// Tasks to retry on the next tick.
    private final Queue<Runnable> retries = new ConcurrentLinkedQueue<>();

    /// The node that last announced itself as leader, or responded as one, by raft group.
    private final Map<Integer, QueueClusterView.Leader> announcedLeaders =
            new ConcurrentHashMap<>();

    /// Disconnected nodes whose channels have not been notified yet.
    private final Set<Integer> disconnectedNodes = ConcurrentHashMap.newKeySet();

    /// The number of disconnects, by node.
    private final Map<Integer, Integer> disconnectCounts = new ConcurrentHashMap<>();

    /// Reassembles incoming frames, by node.
    private final Map<Integer, FrameSplitter> splitters = new ConcurrentHashMap<>();

    /// Requests the next [#tick] within milliseconds.
    private volatile Runnable tickTrigger = () -> {};

    private volatile BiPredicate<Integer, Runnable> publishBarrier = (_, _) -> false;

    /// @param cluster supplies the leader if no node has [announced itself][#onLeaderElected]
    /// @param random seeds the ids of this process
    /// @param nowMs monotonic time
    /// @param leaderTimeoutMs how long client requests wait for a leader before they are rejected
    public RemoteSessionManager(
            SessionLink link,
            QueueClusterView cluster,
            long random,
            LongSupplier nowMs,
            long leaderTimeoutMs) {
        this.link = link;
        this.cluster = cluster;
        this.lastId = new AtomicLong((random >>> 2) + 1);
        this.nowMs = nowMs;
        this.lostQueues = new LostQueueDeleter(cluster, nowMs);
        this.leaderTimeoutMs = leaderTimeoutMs;
    }

    /// Sets the callback that runs when the next [#tick], or that of the [ServedSessionManager],
    /// has work. It may run on any thread.
    public void setTickTrigger(Runnable trigger) {
        tickTrigger = trigger;
    }

    /// Sets the implementation of [LeaderChannel#awaitPendingPublishes], by raft group.
    public void setPublishBarrier(BiPredicate<Integer, Runnable> barrier) {
        publishBarrier = barrier;
    }

    boolean awaitPendingPublishes(int group, Runnable then) {
        return publishBarrier.test(group, then);
    }

    void requestTick() {
        tickTrigger.run();
    }

    /// @param executor the connection's event loop
    public LeaderSession session(int group, Executor executor) {
        return new RemoteQueueSession(this, group, executor);
    }

    /// Opens a session for a raft group that only this node can lead so far.
    ///
    /// @param local the connection's local session
    /// @param isSingleNode whether this node is the only one in its cluster
    public LeaderSession session(
            int group, LocalQueueSession local, Executor executor, BooleanSupplier isSingleNode) {
        return new FailoverSession(this, group, local, executor, isSingleNode);
    }

    /// Registers a session that has state to report to the next leader.
    void add(int group, FailoverSession session) {
        failoverSessions
                .computeIfAbsent(
                        group, id -> new ConcurrentSkipListSet<>(FailoverSession.CREATION_ORDER))
                .add(session);
    }

    void remove(int group, FailoverSession session) {
        Set<FailoverSession> members = failoverSessions.get(group);
        if (members != null) {
            members.remove(session);
        }
    }

    /// Returns a log that forwards publishes to the group's leader, which may be another node.
    public QueueCommandLog log(int group) {
        return new RemoteCommandLog(this, group);
    }

    long nowMs() {
        return nowMs.getAsLong();
    }

    /// Returns an id that is unique, also across processes.
    long nextId() {
        return lastId.incrementAndGet();
    }

    QueueClusterView.@Nullable Leader leader(int group) {
        QueueClusterView.Leader known = cluster.leader(group);
        QueueClusterView.Leader announced = announcedLeaders.get(group);
        QueueClusterView.Leader newest =
                known == null || announced != null && announced.term() >= known.term()
                        ? announced
                        : known;
        return newest != null && cluster.isReachable(newest.node()) ? newest : null;
    }

    /// See [QueueClusterView#localReplica].
    @Nullable QueueDispatcher localReplica(int group) {
        return cluster.localReplica(group);
    }

    /// Records that the given node serves the group's sessions.
    void onLeaderConfirmed(int group, int node) {
        if (announcedLeaders.get(group) == null) {
            announcedLeaders.putIfAbsent(group, new QueueClusterView.Leader(node, 0));
        }
    }

    /// Returns the term of the group's announced leader, or 0.
    int announcedTerm(int group) {
        QueueClusterView.Leader announced = announcedLeaders.get(group);
        return announced == null ? 0 : announced.term();
    }

    /// Called when the node rejects a session because it is not the group's leader. An announcement
    /// that followed the session's opening stays valid: the rejection may be older.
    ///
    /// @param announcedTermAtOpen the [#announcedTerm] when the session was opened
    void onNotLeader(int group, int node, int announcedTermAtOpen) {
        announcedLeaders.computeIfPresent(
                group,
                (id, leader) ->
                        leader.node() == node && leader.term() <= announcedTermAtOpen
                                ? null
                                : leader);
    }

    /// Returns whether the group has a known, reachable leader.
    public boolean hasReachableLeader(int group) {
        return leader(group) != null;
    }

    long register(LeaderChannel channel) {
        long id = nextId();
        openChannels.put(id, channel);
        awaitingLeader.remove(channel);
        channelsByGroup
                .computeIfAbsent(
                        channel.group,
                        group -> new ConcurrentSkipListSet<>(LeaderChannel.CREATION_ORDER))
                .add(channel);
        return id;
    }

    void unregister(long id) {
        openChannels.remove(id);
    }

    /// Unregisters a closed channel.
    void unregister(long id, LeaderChannel channel) {
        unregister(id);
        awaitingLeader.remove(channel);
        Set<LeaderChannel> members = channelsByGroup.get(channel.group);
        if (members != null) {
            members.remove(channel);
        }
    }

    /// Opens the channel as soon as there is a leader.
    void awaitLeader(LeaderChannel channel) {
        awaitingLeader.putIfAbsent(channel, nowMs());
        requestTick();
    }

    /// Schedules a retry of a request that failed with "queue not found", because the leader may
    /// learn of a queue later than this node. Returns false if the queue really does not exist.
    boolean retryIfQueueExists(long queue, Runnable attempt) {
        if (!cluster.hasQueue(queue)) {
            return false;
        }
        retries.add(attempt);
        requestTick();
        return true;
    }

    /// See [io.mainstay.messaging.api.Messaging#releaseIfOwnerIsLost].
    public void releaseIfOwnerIsLost(long queue, int group, Runnable then) {
        release(queue, group, nowMs(), then);
    }

    private void release(long queue, int group, long sinceMs, Runnable then) {
        if (lostQueues.release(queue, group, nowMs() - sinceMs)) {
            then.run();
        } else {
            retries.add(() -> release(queue, group, sinceMs, then));
            requestTick();
        }
    }

    boolean hasQueue(long queue) {
        return cluster.hasQueue(queue);
    }

    long revision() {
        return cluster.revision();
    }

    /// Returns how long the channel has been waiting for a leader; 0 if it is not waiting.
    long waitedMs(LeaderChannel channel) {
        Long since = awaitingLeader.get(channel);
        return since == null ? 0 : Math.max(1, nowMs() - since);
    }

    boolean hasTimedOut(LeaderChannel channel) {
        return waitedMs(channel) >= leaderTimeoutMs;
    }

    /// See [LostQueueDeleter#isLost].
    boolean isLost(LeaderChannel channel) {
        return lostQueues.isLost(channel.group, waitedMs(channel));
    }

    /// Returns whether the next [#tick] has work.
    public boolean hasPendingWork() {
        return !awaitingLeader.isEmpty() || !retries.isEmpty() || !disconnectedNodes.isEmpty();
    }

    /// Call every few milliseconds while there is [pending work][#hasPendingWork].
    public void tick() {
        disconnectChannels();
        for (int remaining = retries.size(); remaining > 0; remaining--) {
            retries.remove().run();
        }
        if (awaitingLeader.isEmpty()) {
            return;
        }
        lostQueues.tick();
        awaitingLeader.forEach(
                (channel, since) -> {
                    long cutoffMs =
                            nowMs()
                                    - (GroupKind.SCRATCH.has(channel.group)
                                            ? LostQueueDeleter.NODE_LOST_TIMEOUT_MS
                                            : leaderTimeoutMs);
                    if (channel.isOpen()) {
                        return;
                    }
                    if (since <= cutoffMs) {
                        channel.expireCalls(cutoffMs);
                    }
                    if (leader(channel.group) != null) {
                        channel.retryOpen();
                    }
                });
    }

    void send(int node, long id, ByteBuffer payload) {
        FrameSplitter.send(id, payload, frame -> link.sendRequest(node, frame));
    }

    /// Receives a response frame. A node's frames must arrive in order, on one thread.
    public void onFrame(int node, ByteBuffer frame) {
        SessionPayload payload =
                splitters.computeIfAbsent(node, id -> new FrameSplitter()).reassemble(frame);
        LeaderChannel channel = payload == null ? null : openChannels.get(payload.session());
        if (payload != null && channel != null) {
            channel.onReceived(payload.session(), payload.bytes());
        }
    }

    /// Called when a new leader waits for the unacked messages of this node's clients. Moves all
    /// sessions of the group to it, then reports that they are ready.
    void onLeaderElected(int node, int group, int term) {
        announcedLeaders.merge(
                group,
                new QueueClusterView.Leader(node, term),
                (before, now) -> before.term() > now.term() ? before : now);
        disconnectChannels();
        int before = disconnectCounts.getOrDefault(node, 0);
        List<LeaderChannel> members = List.copyOf(channelsByGroup.getOrDefault(group, Set.of()));
        List<FailoverSession> localSessions =
                List.copyOf(failoverSessions.getOrDefault(group, Set.of()));
        AtomicInteger remaining = new AtomicInteger(members.size() + localSessions.size() + 1);
        Runnable ready =
                () -> {
                    // Do not report ready after a disconnect, which may have lost requests. The
                    // leader announces itself again.
                    if (remaining.decrementAndGet() == 0
                            && disconnectCounts.getOrDefault(node, 0) == before) {
                        send(
                                node,
                                NODE_SESSION,
                                SessionRequest.CODEC.encode(
                                        new SessionRequest.AllReady(group, term)));
                    }
                };
        members.forEach(channel -> channel.onLeaderElected(term, ready));
        localSessions.forEach(session -> session.onLeaderElected(term, ready));
        ready.run();
    }

    /// Called when the connection to a node has closed, before a new one opens. The caller may hold
    /// a channel's lock, so channels are notified on the next tick.
    public void onDisconnected(int node) {
        splitters.remove(node);
        disconnectCounts.merge(node, 1, Integer::sum);
        disconnectedNodes.add(node);
        requestTick();
    }

    private void disconnectChannels() {
        for (int node : disconnectedNodes) {
            disconnectedNodes.remove(node);
            openChannels.forEach(
                    (id, channel) -> {
                        if (channel.node() == node) {
                            channel.onDisconnected();
                        }
                    });
        }
    }
}
