package io.mainstay.kernel.runtime;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the sessions whose timeout has passed. Does no I/O; callers pass the time in monotonic
/// nanoseconds.
///
/// This state is not replicated. A new leader restarts the full timeout of every session, and a
/// leader that was paused extends all timeouts by the pause.
///
/// Any thread may call [#touch] and [#idleMs]. The other methods are confined to the ticker thread.
final class SessionExpiryClock {

    /// A longer gap between ticks counts as a process pause, during which no heartbeat could be
    /// received.
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private static final long NANOS_PER_MS = 1_000_000L;

    private final ConcurrentHashMap<Long, LastHeartbeat> lastHeartbeats = new ConcurrentHashMap<>();
    private long lastTick;

    private static final class LastHeartbeat {
        volatile long atNanos;

        /// The session's generation at the last check. A reconnect counts as a heartbeat. Ticker
        /// thread only.
        int generation;

        LastHeartbeat(long atNanos) {
            this.atNanos = atNanos;
        }
    }

    /// Records a heartbeat.
    void touch(long session, long now) {
        LastHeartbeat existing = lastHeartbeats.get(session);
        if (existing == null) {
            lastHeartbeats.putIfAbsent(session, new LastHeartbeat(now));
        } else if (now - existing.atNanos > 0) {
            existing.atNanos = now;
        }
    }

    long idleMs(long session, long now) {
        LastHeartbeat last = lastHeartbeats.get(session);
        return last == null ? 0 : Math.max(0, now - last.atNanos) / NANOS_PER_MS;
    }

    /// Returns and clears the sessions touched since the last call. Used on followers.
    List<Long> drainTouched() {
        List<Long> sessions = List.copyOf(lastHeartbeats.keySet());
        sessions.forEach(lastHeartbeats::remove);
        return sessions;
    }

    /// Restarts the timeouts of all sessions.
    void onLeadershipGained(long now) {
        lastHeartbeats.clear();
        lastTick = now;
    }

    /// Returns the expired sessions, sorted by id. A session is returned again on each call until
    /// it is closed.
    List<TrackedSession> findExpired(long now, Supplier<Stream<TrackedSession>> sessions) {
        long pause = now - lastTick;
        lastTick = now;
        if (pause > PAUSE_NANOS) {
            lastHeartbeats.values().forEach(one -> one.atNanos += pause);
        }
        List<TrackedSession> expired = new ArrayList<>();
        int count = 0;
        for (var each = sessions.get().iterator(); each.hasNext(); count++) {
            TrackedSession session = each.next();
            LastHeartbeat last =
                    lastHeartbeats.computeIfAbsent(session.id(), none -> new LastHeartbeat(now));
            if (last.generation != session.generation()) {
                last.generation = session.generation();
                last.atNanos = now;
            }
            if (now - last.atNanos > session.timeoutMs() * NANOS_PER_MS) {
                expired.add(session);
            }
        }
        if (lastHeartbeats.size() > 2 * count + 64) {
            // Use a set, because retainAll looks up every key.
            lastHeartbeats
                    .keySet()
                    .retainAll(sessions.get().map(TrackedSession::id).collect(Collectors.toSet()));
        }
        expired.sort(Comparator.comparingLong(TrackedSession::id));
        return expired;
    }
}
