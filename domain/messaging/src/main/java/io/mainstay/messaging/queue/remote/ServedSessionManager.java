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

/// What other nodes ask of the queues that this one leads: a [ServedSession] for each of their sessions.
public final class ServedSessionManager {

    /// What the clients of a node have in hand stays there for so long after the connection to it has ended.
    private static final long RECONNECT_GRACE_MS = 1_000;

    private final SessionLink link;
    private final Backend backend;
    private final Executor executor;
    private final LongSupplier nowMs;
    private final RemoteSessionManager remoteSessions;
    private final UnackedRecovery unackedRecovery;

    /// By node; each by the node's own number. On the executor only.
    private final Map<Integer, Map<Long, ServedSession>> sessions = new HashMap<>();

    /// Sessions whose node cannot be reached. Likewise.
    private final List<DisconnectedSession> disconnected = new ArrayList<>();

    /// What sessions were asked too early. Likewise.
    private final DeferredTasks deferredTasks;

    /// Whether there may be something of both.
    private volatile boolean pendingWork;

    private record DisconnectedSession(int node, long id, ServedSession session, long sinceMs) {}

    /// By node: what has come of parcels.
    private final Map<Integer, FrameSplitter> splitters = new ConcurrentHashMap<>();

    /// What this node has.
    public interface Backend {

        /// Whether this node leads the raft group.
        boolean isLeader(int group);

        /// @param executor gets all answers
        LocalQueueSession openLocalSession(int group, Executor executor);

        QueueCommandLog log(int group);

        /// Whether what is proposed now to queues of the group stands behind their beginning in the log.
        ///
        /// @param newestQueue the highest of their ids
        /// @param revision of a topology that has all of them, or had them
        boolean knowsQueues(int group, long newestQueue, long revision);

        /// `null` if there is none, or this node has not heard of it yet.
        @Nullable QueueView queue(long id);
    }

    /// @param executor runs one task after the other; none blocks
    /// @param nowMs monotonic
    /// @param remoteSessions sessions of this node's clients, which follow when another one says
    ///     that it leads
    /// @param unackedRecovery of the raft groups that this node leads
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

    /// What a node asks: frames in their order, on one thread.
    public void onFrame(int node, ByteBuffer frame) {
        SessionPayload payload = splitters.computeIfAbsent(node, id -> new FrameSplitter()).reassemble(frame);
        if (payload != null) {
            executor.execute(() -> handle(node, payload.session(), SessionRequestCodec.decode(payload.bytes())));
        }
    }

    private void handle(int node, long id, SessionRequest request) {
        switch (request) {
            case SessionRequest.LeaderElected(int group, int term) -> remoteSessions.onLeaderElected(node, group, term);
            case SessionRequest.AllReady(int group, int term) -> unackedRecovery.onNodeReady(node, group, term);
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
        Map<Long, ServedSession> nodeSessions = sessions.computeIfAbsent(node, key -> new HashMap<>());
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
                        responses -> FrameSplitter.send(id, responses, frame -> link.sendResponse(node, frame)),
                        () -> nodeSessions.remove(id));
        if (backend.isLeader(open.group())) {
            nodeSessions.put(id, session);
        } else {
            session.onNotLeader();
        }
    }

    /// The session of that number, which ends with what follows it.
    private @Nullable ServedSession removeSession(int node, Map<Long, ServedSession> nodeSessions, long id) {
        ServedSession found = nodeSessions.remove(id);
        for (Iterator<DisconnectedSession> iterator = disconnected.iterator(); iterator.hasNext() && found == null; ) {
            DisconnectedSession entry = iterator.next();
            if (entry.node == node && entry.id == id) {
                iterator.remove();
                found = entry.session;
            }
        }
        return found;
    }

    /// This node leads the raft group no more: those who ask for it go elsewhere. Any thread.
    public void onLeadershipLost(int group) {
        unackedRecovery.cancel(group);
        executor.execute(
                () -> {
                    sessions.values().forEach(nodeSessions -> evictSessions(nodeSessions.values().iterator(), group));
                    disconnected.removeIf(
                            entry -> {
                                boolean affected = entry.session.group() == group;
                                if (affected) {
                                    entry.session.abandon();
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

    /// The connection to a node has ended: what its clients have in hand comes back, unless the node does so first.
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
                                    disconnected.add(new DisconnectedSession(node, id, session, now));
                                });
                    }
                });
    }

    /// Whether something is to end, or to be tried again.
    public boolean hasPendingWork() {
        return pendingWork;
    }

    /// Called every some milliseconds.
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
                                    entry.session.abandon();
                                }
                                return entry.sinceMs <= cutoffMs;
                            });
                    pendingWork = !disconnected.isEmpty() || !deferredTasks.isEmpty();
                });
    }
}
