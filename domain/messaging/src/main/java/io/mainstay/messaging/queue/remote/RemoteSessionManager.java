package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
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
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The sessions of this node's connections with queues that other nodes lead. Thread-safe.
public final class RemoteSessionManager {

    /// No session of a node.
    static final long NODE_SESSION = 0;

    /// After which exclusive and non-durable queues of a node that cannot be reached count as gone with it.
    private static final long NODE_LOST_TIMEOUT_MS = 3_000;

    private final SessionLink link;
    private final QueueClusterView cluster;
    private final LongSupplier nowMs;
    private final long leaderTimeoutMs;

    /// Of open lines. Numbers are not those of an earlier process, which a leader may still know.
    private final AtomicLong lastId;

    private final Map<Long, LeaderChannel> openChannels = new ConcurrentHashMap<>();

    /// By raft group: all lines that were used and are not closed.
    private final Map<Integer, Set<LeaderChannel>> channelsByGroup = new ConcurrentHashMap<>();

    /// By raft group: sessions that are not here yet.
    private final Map<Integer, Set<FailoverSession>> failoverSessions = new ConcurrentHashMap<>();

    /// Lines that wait for a leader, and since when.
    private final Map<LeaderChannel, Long> awaitingLeader = new ConcurrentSkipListMap<>(LeaderChannel.CREATION_ORDER);

    /// What is to be tried again.
    private final Queue<Runnable> retries = new ConcurrentLinkedQueue<>();

    /// By raft group: who said last that it leads, or behaves so.
    private final Map<Integer, QueueClusterView.Leader> announcedLeaders = new ConcurrentHashMap<>();

    /// Nodes whose connection has ended, while lines do not know it yet.
    private final Set<Integer> disconnectedNodes = ConcurrentHashMap.newKeySet();

    /// By node: how often that happened.
    private final Map<Integer, Integer> disconnectCounts = new ConcurrentHashMap<>();

    /// By node: what has come of parcels.
    private final Map<Integer, FrameSplitter> splitters = new ConcurrentHashMap<>();

    /// Asks for the next [#tick] within milliseconds.
    private volatile Runnable tickTrigger = () -> {};

    /// @param cluster asked for leaders where nobody has [said][#onLeaderElected] that it leads
    /// @param random where numbers of this process begin
    /// @param nowMs monotonic
    /// @param leaderTimeoutMs how long clients wait for a leader before they are refused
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
        this.leaderTimeoutMs = leaderTimeoutMs;
    }

    /// Has that run when there is something to do with the next [#tick], or with that of the
    /// [ServedSessionManager]. Any thread runs it.
    public void setTickTrigger(Runnable trigger) {
        tickTrigger = trigger;
    }

    void requestTick() {
        tickTrigger.run();
    }

    /// @param executor the connection's event loop
    public LeaderSession session(int group, Executor executor) {
        return new RemoteQueueSession(this, group, executor);
    }

    /// For a raft group that only this node can lead, until others can.
    ///
    /// @param local the connection's session at this node
    /// @param isSingleNode whether this node is the only one of its cluster
    public LeaderSession session(
            int group, LocalQueueSession local, Executor executor, BooleanSupplier isSingleNode) {
        return new FailoverSession(this, group, local, executor, isSingleNode);
    }

    /// The session has something that the next leader must know.
    void add(int group, FailoverSession session) {
        failoverSessions.computeIfAbsent(group, id -> new ConcurrentSkipListSet<>(FailoverSession.CREATION_ORDER))
                .add(session);
    }

    void remove(int group, FailoverSession session) {
        Set<FailoverSession> members = failoverSessions.get(group);
        if (members != null) {
            members.remove(session);
        }
    }

    /// The way of messages into a log that another node may lead.
    public QueueCommandLog log(int group) {
        return new RemoteCommandLog(this, group);
    }

    long nowMs() {
        return nowMs.getAsLong();
    }

    /// Different from each other, and from those of other processes.
    long nextId() {
        return lastId.incrementAndGet();
    }

    QueueClusterView.@Nullable Leader leader(int group) {
        QueueClusterView.Leader known = cluster.leader(group);
        QueueClusterView.Leader announced = announcedLeaders.get(group);
        QueueClusterView.Leader newest =
                known == null || announced != null && announced.term() >= known.term() ? announced : known;
        return newest != null && cluster.isReachable(newest.node()) ? newest : null;
    }

    /// See [QueueClusterView#localReplica].
    @Nullable QueueDispatcher localReplica(int group) {
        return cluster.localReplica(group);
    }

    /// Sessions with the group are served at that node.
    void onLeaderConfirmed(int group, int node) {
        if (announcedLeaders.get(group) == null) {
            announcedLeaders.putIfAbsent(group, new QueueClusterView.Leader(node, 0));
        }
    }

    /// The node says that it does not lead the group.
    void onNotLeader(int group, int node) {
        announcedLeaders.computeIfPresent(group, (id, leader) -> leader.node() == node ? null : leader);
    }

    /// Whether somebody is known who leads the group and can be reached.
    public boolean hasReachableLeader(int group) {
        return leader(group) != null;
    }

    long register(LeaderChannel channel) {
        long id = nextId();
        openChannels.put(id, channel);
        awaitingLeader.remove(channel);
        channelsByGroup.computeIfAbsent(channel.group, group -> new ConcurrentSkipListSet<>(LeaderChannel.CREATION_ORDER))
                .add(channel);
        return id;
    }

    void unregister(long id) {
        openChannels.remove(id);
    }

    /// It is closed.
    void unregister(long id, LeaderChannel channel) {
        unregister(id);
        awaitingLeader.remove(channel);
        Set<LeaderChannel> members = channelsByGroup.get(channel.group);
        if (members != null) {
            members.remove(channel);
        }
    }

    /// The line is to open when there is a leader.
    void awaitLeader(LeaderChannel channel) {
        awaitingLeader.putIfAbsent(channel, nowMs());
        requestTick();
    }

    /// Tries again in a moment what was refused as if there were no such queue; false if that is right. The leader may hear of a queue later than this node.
    boolean retryIfQueueExists(long queue, Runnable attempt) {
        if (!cluster.hasQueue(queue)) {
            return false;
        }
        retries.add(attempt);
        requestTick();
        return true;
    }

    long revision() {
        return cluster.revision();
    }

    /// For how long the line has waited for a leader; 0 if it does not.
    long waitedMs(LeaderChannel channel) {
        Long since = awaitingLeader.get(channel);
        return since == null ? 0 : Math.max(1, nowMs() - since);
    }

    /// Whether somebody waits for the next [#tick].
    public boolean hasPendingWork() {
        return !awaitingLeader.isEmpty() || !retries.isEmpty() || !disconnectedNodes.isEmpty();
    }

    /// Called every some milliseconds while [somebody waits][#hasPendingWork].
    public void tick() {
        disconnectChannels();
        for (int remaining = retries.size(); remaining > 0; remaining--) {
            retries.remove().run();
        }
        if (awaitingLeader.isEmpty()) {
            return;
        }
        awaitingLeader.forEach(
                (channel, since) -> {
                    long cutoffMs =
                            nowMs() - (GroupKind.SCRATCH.has(channel.group) ? NODE_LOST_TIMEOUT_MS : leaderTimeoutMs);
                    if (channel.isOpen()) {
                        awaitingLeader.remove(channel);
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

    /// What a node tells: frames in their order, on one thread.
    public void onFrame(int node, ByteBuffer frame) {
        SessionPayload payload = splitters.computeIfAbsent(node, id -> new FrameSplitter()).reassemble(frame);
        LeaderChannel channel = payload == null ? null : openChannels.get(payload.session());
        if (payload != null && channel != null) {
            channel.onReceived(payload.session(), payload.bytes());
        }
    }

    /// A node leads a raft group and waits for what this one's clients have in hand: all sessions go there, and then it is told so.
    void onLeaderElected(int node, int group, int term) {
        announcedLeaders.merge(
                group,
                new QueueClusterView.Leader(node, term),
                (before, now) -> before.term() > now.term() ? before : now);
        disconnectChannels();
        int before = disconnectCounts.getOrDefault(node, 0);
        List<LeaderChannel> members = List.copyOf(channelsByGroup.getOrDefault(group, Set.of()));
        List<FailoverSession> localSessions = List.copyOf(failoverSessions.getOrDefault(group, Set.of()));
        AtomicInteger remaining = new AtomicInteger(members.size() + localSessions.size() + 1);
        Runnable ready =
                () -> {
                    // Otherwise something that was said may be lost, and the node asks again.
                    if (remaining.decrementAndGet() == 0 && disconnectCounts.getOrDefault(node, 0) == before) {
                        send(node, NODE_SESSION, SessionRequestCodec.encode(new SessionRequest.AllReady(group, term)));
                    }
                };
        members.forEach(channel -> channel.onLeaderElected(term, ready));
        localSessions.forEach(session -> session.onLeaderElected(term, ready));
        ready.run();
    }

    /// The connection to a node has ended; said before there is another one. Whoever says it may hold a line: lines hear of it with the next tick.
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
