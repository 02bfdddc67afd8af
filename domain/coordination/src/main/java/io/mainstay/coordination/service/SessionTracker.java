package io.mainstay.coordination.service;

import io.mainstay.coordination.api.SessionView;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Expires sessions while this node leads their raft group. On a follower, forwards the session
/// heartbeats to the leader.
///
/// A confirmed [#heartbeat] guarantees that the session lives for its full timeout counted from the
/// call, across leader changes. A client that counts from the same moment therefore knows that its
/// session may have expired no later than any other client does. Two rules give this guarantee:
/// - The leader records the heartbeat first and then confirms its leadership with a majority. Any
///   later leader restarts the full timeout of every session.
/// - An expiry check either sees the heartbeat, or marks the session as expiring before the
///   heartbeat's liveness check.
final class SessionTracker {

    private static final Logger LOG = LoggerFactory.getLogger(SessionTracker.class);

    /// A heartbeat that is unconfirmed after this time fails, so that its client tries another
    /// node. Longer than a leader election takes.
    private static final long HEARTBEAT_TIMEOUT_NANOS = 3_000_000_000L;

    /// Up to this many sessions are checked on every tick. More are checked on every second tick,
    /// and so on, which delays their expiry accordingly.
    private static final int SESSIONS_PER_TICK = 10_000;

    private static final int MAX_TICKS_BETWEEN_CHECKS = 5;

    private final Clock time;
    private final CoordinationMachine machine;
    private final RaftGroup group;
    private final PeerRpc rpc;
    private final RpcMethod<List<Long>, SessionHeartbeatResponse> heartbeatRpc;
    private final SessionCloser closer;
    private final SessionExpiryClock expiryClock = new SessionExpiryClock();
    private final ConcurrentLinkedQueue<PendingHeartbeat> heartbeats =
            new ConcurrentLinkedQueue<>();

    /// Sessions whose close command is pending. Entries are added while holding this object's lock.
    private final ConcurrentHashMap<Long, Boolean> expiring = new ConcurrentHashMap<>();

    /// Guarded by `this`.
    private long expiredCount;

    private volatile int leadingTerm = -1;

    /// The term for which the expiry clock was started. Ticker thread only.
    private int trackedTerm = -1;

    /// Ticker thread only.
    private int ticks;

    /// @param done receives whether the session is alive
    private record PendingHeartbeat(long session, long receivedNanos, Consumer<Boolean> done) {}

    /// Proposes the command that closes a session.
    interface SessionCloser {
        void close(SessionView session, Runnable done);
    }

    SessionTracker(
            Clock time,
            CoordinationMachine machine,
            RaftGroup group,
            PeerRpc rpc,
            RpcMethod<List<Long>, SessionHeartbeatResponse> heartbeatRpc,
            SessionCloser closer) {
        this.time = time;
        this.machine = machine;
        this.group = group;
        this.rpc = rpc;
        this.heartbeatRpc = heartbeatRpc;
        this.closer = closer;
        rpc.serve(heartbeatRpc, (node, sessions, done) -> onForwardedHeartbeats(sessions, done));
        group.addListener(
                new RaftGroup.LeadershipListener() {
                    @Override
                    public void onLeadershipGained(int term) {
                        leadingTerm = term;
                    }

                    @Override
                    public void onLeadershipLost(int term) {
                        leadingTerm = -1;
                    }
                });
    }

    boolean isLeader() {
        return leadingTerm >= 0;
    }

    /// Records activity of a session. Callable from any thread.
    void touch(long session) {
        // Ignore unknown ids, so that untrusted clients cannot fill the map.
        if (machine.session(session) != null) {
            expiryClock.touch(session, time.nanoTime());
        }
    }

    /// See [io.mainstay.coordination.api.Coordination#heartbeat].
    void heartbeat(long session, Consumer<Boolean> done) {
        touch(session);
        if (isLeader() && group.status().voters().size() == 1) {
            done.accept(isAlive(session));
        } else {
            heartbeats.add(new PendingHeartbeat(session, time.nanoTime(), done));
        }
    }

    private synchronized boolean isAlive(long session) {
        // The order matters: the expiring mark is removed only after the session is gone.
        return !expiring.containsKey(session) && machine.session(session) != null;
    }

    void tick(long now) {
        List<PendingHeartbeat> batch = new ArrayList<>();
        for (PendingHeartbeat heartbeat = heartbeats.poll();
                heartbeat != null;
                heartbeat = heartbeats.poll()) {
            batch.add(heartbeat);
        }
        int term = leadingTerm;
        if (term < 0) {
            trackedTerm = -1;
            forwardToLeader(batch);
            return;
        }
        if (trackedTerm != term) {
            trackedTerm = term;
            expiryClock.onLeadershipGained(now);
        }
        if (!batch.isEmpty()) {
            confirmLeadership(
                    term,
                    () ->
                            batch.forEach(
                                    heartbeat -> heartbeat.done.accept(isAlive(heartbeat.session))),
                    () -> retryOrFail(batch));
        }
        int ticksPerCheck = 1 + machine.sessions().size() / SESSIONS_PER_TICK;
        if (++ticks % Math.min(ticksPerCheck, MAX_TICKS_BETWEEN_CHECKS) != 0) {
            return;
        }
        for (SessionView session : markExpired(now)) {
            LOG.info(
                    "Session 0x{} expired: no heartbeat for {} ms",
                    Long.toHexString(session.id()),
                    session.timeoutMs());
            closer.close(session, () -> expiring.remove(session.id()));
        }
    }

    private synchronized List<SessionView> markExpired(long now) {
        List<SessionView> expired =
                new ArrayList<>(expiryClock.findExpired(now, machine.sessions()));
        expired.removeIf(session -> expiring.putIfAbsent(session.id(), true) != null);
        expiredCount += expired.size();
        return expired;
    }

    synchronized long expiredCount() {
        return expiredCount;
    }

    /// Runs `onConfirmed` if this node still leads in `term` after this call and has applied
    /// everything committed before it. Otherwise runs `onUnconfirmed`.
    private void confirmLeadership(int term, Runnable onConfirmed, Runnable onUnconfirmed) {
        group.awaitReadable(
                () -> (leadingTerm == term ? onConfirmed : onUnconfirmed).run(),
                reason -> onUnconfirmed.run());
    }

    private void forwardToLeader(List<PendingHeartbeat> batch) {
        TreeSet<Long> sessions = new TreeSet<>(expiryClock.drainTouched());
        batch.forEach(heartbeat -> sessions.add(heartbeat.session));
        if (sessions.isEmpty()) {
            return;
        }
        int leader = group.status().leader();
        if (leader < 0) {
            // Dropping the touched sessions is safe: the next leader restarts all timeouts.
            retryOrFail(batch);
            return;
        }
        rpc.call(
                leader,
                heartbeatRpc,
                List.copyOf(sessions),
                response -> onLeaderResponse(batch, response));
    }

    private void onLeaderResponse(
            List<PendingHeartbeat> batch, Optional<SessionHeartbeatResponse> response) {
        if (response.isEmpty() || !response.get().fromLeader()) {
            retryOrFail(batch);
        } else {
            batch.forEach(
                    heartbeat ->
                            heartbeat.done.accept(
                                    !response.get().ended().contains(heartbeat.session)));
        }
    }

    private void retryOrFail(List<PendingHeartbeat> unconfirmed) {
        for (PendingHeartbeat heartbeat : unconfirmed) {
            if (time.nanoTime() - heartbeat.receivedNanos < HEARTBEAT_TIMEOUT_NANOS) {
                heartbeats.add(heartbeat);
            } else {
                heartbeat.done.accept(false);
            }
        }
    }

    private void onForwardedHeartbeats(
            List<Long> sessions, Consumer<SessionHeartbeatResponse> done) {
        int term = leadingTerm;
        if (term < 0) {
            done.accept(SessionHeartbeatResponse.NOT_LEADER);
            return;
        }
        sessions.forEach(this::touch);
        confirmLeadership(
                term,
                () ->
                        done.accept(
                                new SessionHeartbeatResponse(
                                        true,
                                        sessions.stream().filter(one -> !isAlive(one)).toList())),
                () -> done.accept(SessionHeartbeatResponse.NOT_LEADER));
    }
}
