package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.remote.FrameSplitter.SessionPayload;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// Serves other nodes' requests to the queues that this node leads, with one [ServedSession] per
/// remote session.
public final class ServedSessionManager {

    /// The time for which a disconnected node's clients keep their unacked messages.
    private static final long RECONNECT_GRACE_MS = 1_000;

    private final SessionLink link;
    private final Backend backend;
    private final Executor executor;
    private final LongSupplier nowMs;
    private final RemoteSessionManager remoteSessions;
    private final UnackedRecovery unackedRecovery;

    /// Sessions by node, then by the id that the node assigned. Executor only.
    private final Map<Integer, Map<Long, ServedSession>> sessions = new HashMap<>();

    /// Sessions whose node is unreachable. Executor only.
    private final List<DisconnectedSession> disconnected = new ArrayList<>();

    /// Requests that arrived before their queue was known. Executor only.
    private final DeferredTasks deferredTasks;

    /// Whether there may be disconnected sessions or deferred requests.
    private volatile boolean pendingWork;

    private record DisconnectedSession(int node, long id, ServedSession session, long sinceMs) {}

    /// Reassembles incoming frames, by node.
    private final Map<Integer, FrameSplitter> splitters = new ConcurrentHashMap<>();

    /// Access to the raft groups and queues on this node.
    public interface Backend {

        /// Returns whether this node is the raft group's leader.
        boolean isLeader(int group);

        /// @param executor runs all callbacks of the session
        LocalQueueSession openLocalSession(int group, Executor executor);

        QueueCommandLog log(int group);

        /// Returns whether a proposal made now follows the creation of its target queues in the
        /// log.
        ///
        /// @param newestQueue the highest id among those queues
        /// @param revision a topology revision that has, or had, all of them
        boolean knowsQueues(int group, long newestQueue, long revision);

        /// Returns `null` if the queue does not exist or this node does not know it yet.
        @Nullable QueueView queue(long id);

        /// Whether a node's process is known to be down, with all its clients.
        default boolean isDown(int node) {
            return false;
        }

        /// Returns the memory for a new consumer's deliveries.
        RemoteDeliveryBudget deliveryBudget();
    }

    /// @param executor must run tasks sequentially; no task blocks
    /// @param nowMs monotonic time
    /// @param remoteSessions the sessions of this node's clients, which move when another node
    ///     announces its leadership
    /// @param unackedRecovery the recovery for the raft groups that this node leads
    public ServedSessionManager(
            SessionLink link,
            Backend backend,
            Executor executor,
            LongSupplier nowMs,
            RemoteSessionManager remoteSessions,
            UnackedRecovery unackedRecovery) {
        this.link = link;
        this.backend = backend;
        this.executor = executor;
        this.nowMs = nowMs;
        this.deferredTasks = new DeferredTasks(nowMs);
        this.remoteSessions = remoteSessions;
        this.unackedRecovery = unackedRecovery;
    }

    /// Receives a request frame. A node's frames must arrive in order, on one thread.
    public void onFrame(int node, ByteBuffer frame) {
        SessionPayload payload =
                splitters.computeIfAbsent(node, id -> new FrameSplitter()).reassemble(frame);
        if (payload != null) {
            executor.execute(
                    () ->
                            handle(
                                    node,
                                    payload.session(),
                                    SessionRequest.CODEC.decode(payload.bytes())));
        }
    }

    private void handle(int node, long id, SessionRequest request) {
        switch (request) {
            case SessionRequest.LeaderElected(int group, int term) ->
                    remoteSessions.onLeaderElected(node, group, term);
            case SessionRequest.AllReady(int group, int term) ->
                    unackedRecovery.onNodeReady(node, group, term);
            case SessionRequest.Open open -> open(node, id, open);
            default -> {
                ServedSession session = sessions.getOrDefault(node, Map.of()).get(id);
                if (session != null) {
                    session.handle(request);
                    if (!deferredTasks.isEmpty()) {
                        pendingWork = true;
                        remoteSessions.requestTick();
                    }
                }
            }
        }
    }

    private void open(int node, long id, SessionRequest.Open open) {
        Map<Long, ServedSession> nodeSessions =
                sessions.computeIfAbsent(node, key -> new HashMap<>());
        ServedSession previous = null;
        for (int i = open.previousSessions().length - 1; i >= 0 && previous == null; i--) {
            previous = removeSession(node, nodeSessions, open.previousSessions()[i]);
        }
        ServedSession session =
                new ServedSession(
                        backend,
                        open.group(),
                        previous,
                        executor,
                        deferredTasks,
                        responses ->
                                FrameSplitter.send(
                                        id, responses, frame -> link.sendResponse(node, frame)),
                        () -> nodeSessions.remove(id));
        session.setProbe(onAlive -> link.probe(node, onAlive));
        if (backend.isLeader(open.group())) {
            nodeSessions.put(id, session);
        } else {
            session.onNotLeader();
        }
    }

    /// Removes and returns the session with this id. The session that replaces it closes it.
    private @Nullable ServedSession removeSession(
            int node, Map<Long, ServedSession> nodeSessions, long id) {
        ServedSession found = nodeSessions.remove(id);
        for (Iterator<DisconnectedSession> iterator = disconnected.iterator();
                iterator.hasNext() && found == null; ) {
            DisconnectedSession entry = iterator.next();
            if (entry.node == node && entry.id == id) {
                iterator.remove();
                found = entry.session;
            }
        }
        return found;
    }

    /// Ends the group's sessions after this node has lost leadership, so that they move to the new
    /// leader. Any thread.
    public void onLeadershipLost(int group) {
        unackedRecovery.cancel(group);
        executor.execute(
                () -> {
                    sessions.values()
                            .forEach(
                                    nodeSessions ->
                                            evictSessions(nodeSessions.values().iterator(), group));
                    disconnected.removeIf(
                            entry -> {
                                boolean affected = entry.session.group() == group;
                                if (affected) {
                                    entry.session.abandon(true);
                                }
                                return affected;
                            });
                });
    }

    private static void evictSessions(Iterator<ServedSession> sessions, int group) {
        while (sessions.hasNext()) {
            ServedSession session = sessions.next();
            if (session.group() == group) {
                sessions.remove();
                session.onNotLeader();
            }
        }
    }

    /// Called when the connection to a node has closed. Its clients' unacked messages are requeued
    /// unless it reconnects in time.
    public void onDisconnected(int node) {
        splitters.remove(node);
        executor.execute(
                () -> {
                    Map<Long, ServedSession> nodeSessions = sessions.remove(node);
                    if (nodeSessions != null) {
                        long now = nowMs.getAsLong();
                        pendingWork = true;
                        remoteSessions.requestTick();
                        nodeSessions.forEach(
                                (id, session) -> {
                                    session.pause();
                                    disconnected.add(
                                            new DisconnectedSession(node, id, session, now));
                                });
                    }
                });
    }

    /// Returns whether the next tick has sessions to expire or requests to retry.
    public boolean hasPendingWork() {
        return pendingWork;
    }

    /// Call every few milliseconds.
    public void tick() {
        if (!pendingWork) {
            return;
        }
        executor.execute(
                () -> {
                    deferredTasks.retryAll();
                    long cutoffMs = nowMs.getAsLong() - RECONNECT_GRACE_MS;
                    disconnected.removeIf(
                            entry -> {
                                if (entry.sinceMs <= cutoffMs) {
                                    entry.session.abandon(!backend.isDown(entry.node));
                                }
                                return entry.sinceMs <= cutoffMs;
                            });
                    pendingWork = !disconnected.isEmpty() || !deferredTasks.isEmpty();
                });
    }
}
