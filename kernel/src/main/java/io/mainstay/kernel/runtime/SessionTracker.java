package io.mainstay.kernel.runtime;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Expires sessions while this node leads their raft group. On a follower, forwards the session
/// heartbeats to the leader.
///
/// A confirmed [#heartbeat] guarantees that the session lives for its full timeout counted from the
/// call, across leader changes. A client that counts from the same moment therefore knows that its
/// session may have expired no later than any other client does. Three rules give this guarantee:
/// - The leader records the heartbeat first and then confirms its leadership with a majority. Any
///   later leader restarts the full timeout of every session.
/// - An expiry check either sees the heartbeat, or marks the session as expiring before the
///   heartbeat's liveness check.
/// - An expiry is appended only in the term that decided it. Another leader may have confirmed a
///   heartbeat before this node leads again.
public final class SessionTracker {

    /// A heartbeat that is unconfirmed after this time fails, so that its client tries another
    /// node. Longer than a leader election takes.
    private static final long HEARTBEAT_TIMEOUT_NANOS = 3_000_000_000L;

    /// Up to this many sessions are checked on every tick. More are checked on every second tick,
    /// and so on, which delays their expiry accordingly.
    private static final int SESSIONS_PER_TICK = 10_000;

    private static final int MAX_TICKS_BETWEEN_CHECKS = 5;

    private static final int EXPIRIES_PER_ENTRY = 1_000;

    private final Clock time;
    private final Sessions table;
    private final RaftGroup group;
    private final PeerRpc rpc;
    private final RpcMethod<List<Long>, SessionHeartbeatResponse> heartbeatRpc;

    private final SessionExpiryClock expiryClock = new SessionExpiryClock();
    private final ConcurrentLinkedQueue<PendingHeartbeat> heartbeats =
            new ConcurrentLinkedQueue<>();

    /// Sessions whose close command is pending. Entries are added while holding this object's lock.
    private final ConcurrentHashMap<Long, Boolean> expiring = new ConcurrentHashMap<>();

    /// Guarded by `this`.
    private long expiredCount;

    private volatile int leadingTerm = -1;

    /// The term for which the expiry clock was started. Written by the ticker thread.
    private volatile int trackedTerm = -1;

    /// Ticker thread only.
    private int ticks;

    private record PendingHeartbeat(long session, long receivedNanos, Consumer<Liveness> done) {}

    /// The result of a heartbeat.
    public enum Liveness {
        ALIVE,
        ENDED,
        /// No leader has confirmed the heartbeat in time. The session may be alive.
        UNCONFIRMED
    }

    /// The published sessions of a state machine. Called on any thread.
    public interface Sessions {
        boolean contains(long session);

        int count();

        Stream<TrackedSession> stream();

        MachineId machine();

        /// Returns the command that ends an expired session, or null if it is gone.
        @Nullable EncodedCommand expire(TrackedSession session);
    }

    /// @param rpcNumber the number of the call that forwards heartbeats
    public SessionTracker(Clock time, Sessions table, RaftGroup group, PeerRpc rpc, int rpcNumber) {
        this.time = time;
        this.table = table;
        this.group = group;
        this.rpc = rpc;
        this.heartbeatRpc = SessionHeartbeatResponse.rpcType(rpcNumber);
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

    public boolean isLeader() {
        return leadingTerm >= 0;
    }

    /// Records activity of a session. Callable from any thread.
    public void touch(long session) {
        // Ignore unknown ids, so that untrusted clients cannot fill the map.
        if (table.contains(session)) {
            expiryClock.touch(session, time.nanoTime());
        }
    }

    /// Returns the time since a session's last heartbeat. Meaningful only on the leader.
    public long idleMs(long session) {
        return trackedTerm == leadingTerm ? expiryClock.idleMs(session, time.nanoTime()) : 0;
    }

    /// Restarts a session's timeout. Calls `done` once, on any thread.
    public void heartbeat(long session, Consumer<Liveness> done) {
        touch(session);
        if (isLeader() && group.status().voters().size() == 1) {
            done.accept(liveness(isAlive(session)));
        } else {
            heartbeats.add(new PendingHeartbeat(session, time.nanoTime(), done));
        }
    }

    private synchronized boolean isAlive(long session) {
        // The order matters: the expiring mark is removed only after the session is gone.
        return !expiring.containsKey(session) && table.contains(session);
    }

    private static Liveness liveness(boolean isAlive) {
        return isAlive ? Liveness.ALIVE : Liveness.ENDED;
    }

    /// Confirms heartbeats and expires sessions. One thread calls it about every 100 ms.
    public void tick(long now) {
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
                                    heartbeat ->
                                            heartbeat.done.accept(
                                                    liveness(isAlive(heartbeat.session)))),
                    () -> retryOrFail(batch));
        }
        int ticksPerCheck = 1 + table.count() / SESSIONS_PER_TICK;
        if (++ticks % Math.min(ticksPerCheck, MAX_TICKS_BETWEEN_CHECKS) != 0) {
            return;
        }
        List<TrackedSession> expired = markExpired(now);
        for (int from = 0; from < expired.size(); from += EXPIRIES_PER_ENTRY) {
            proposeExpiry(
                    expired.subList(from, Math.min(expired.size(), from + EXPIRIES_PER_ENTRY)),
                    term);
        }
    }

    private void proposeExpiry(List<TrackedSession> sessions, int term) {
        Runnable unmark = () -> sessions.forEach(session -> expiring.remove(session.id()));
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, _ -> unmark.run());
        proposal.onlyInTerm(term);
        for (TrackedSession session : sessions) {
            if (table.expire(session) instanceof EncodedCommand command) {
                proposal.add(table.machine(), command.level(), command.bytes());
            }
        }
        if (proposal.count() == 0) {
            unmark.run();
        } else {
            group.proposeFreeing(proposal);
        }
    }

    private synchronized List<TrackedSession> markExpired(long now) {
        List<TrackedSession> expired = new ArrayList<>(expiryClock.findExpired(now, table::stream));
        expired.removeIf(session -> expiring.putIfAbsent(session.id(), true) != null);
        expiredCount += expired.size();
        return expired;
    }

    public synchronized long expiredCount() {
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
            Set<Long> ended = new HashSet<>(response.get().ended());
            batch.forEach(
                    heartbeat ->
                            heartbeat.done.accept(liveness(!ended.contains(heartbeat.session))));
        }
    }

    private void retryOrFail(List<PendingHeartbeat> unconfirmed) {
        for (PendingHeartbeat heartbeat : unconfirmed) {
            if (time.nanoTime() - heartbeat.receivedNanos < HEARTBEAT_TIMEOUT_NANOS) {
                heartbeats.add(heartbeat);
            } else {
                heartbeat.done.accept(Liveness.UNCONFIRMED);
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
