package io.mainstay.coordination.service;

import io.mainstay.coordination.api.SessionView;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Says which sessions have been silent for too long. Pure: times are handed in, as monotonic
/// nanoseconds.
///
/// Nothing of it is in the log: whoever leads anew gives every session its whole time again, and a
/// leader that did not run for a while adds that time to all. [#lastHeartbeats] may be called by
/// any thread, the rest by the one that ticks.
final class SessionExpiryClock {

    /// Ticks further apart than this are a pause of this process, in which nobody could be heard.
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private static final long NANOS_PER_MS = 1_000_000L;

    private final ConcurrentHashMap<Long, LastHeartbeat> lastHeartbeats = new ConcurrentHashMap<>();
    private long lastTick;

    private static final class LastHeartbeat {
        volatile long atNanos;

        /// Of the session when it was looked at last: a client that took it to another connection is alive. Ticker only.
        int generation;

        LastHeartbeat(long atNanos) {
            this.atNanos = atNanos;
        }
    }

    /// Notes a sign of life.
    void touch(long session, long now) {
        LastHeartbeat existing = lastHeartbeats.get(session);
        if (existing == null) {
            lastHeartbeats.putIfAbsent(session, new LastHeartbeat(now));
        } else if (now - existing.atNanos > 0) {
            existing.atNanos = now;
        }
    }

    /// Who was heard since the last call, where another node leads.
    List<Long> drainTouched() {
        List<Long> sessions = List.copyOf(lastHeartbeats.keySet());
        sessions.forEach(lastHeartbeats::remove);
        return sessions;
    }

    /// Leadership begins: nobody has been silent yet.
    void onLeadershipGained(long now) {
        lastHeartbeats.clear();
        lastTick = now;
    }

    /// The sessions that have to end, in order of their ids. One that is asked for again has not ended yet.
    List<SessionView> findExpired(long now, Collection<SessionView> sessions) {
        long pause = now - lastTick;
        lastTick = now;
        if (pause > PAUSE_NANOS) {
            lastHeartbeats.values().forEach(one -> one.atNanos += pause);
        }
        List<SessionView> expired = new ArrayList<>();
        for (SessionView session : sessions) {
            LastHeartbeat last = lastHeartbeats.computeIfAbsent(session.id(), none -> new LastHeartbeat(now));
            if (last.generation != session.generation()) {
                last.generation = session.generation();
                last.atNanos = now;
            }
            if (now - last.atNanos > session.timeoutMs() * NANOS_PER_MS) {
                expired.add(session);
            }
        }
        if (lastHeartbeats.size() > 2 * sessions.size() + 64) {
            // A set: each of them is looked for in it.
            lastHeartbeats.keySet()
                    .retainAll(sessions.stream().map(SessionView::id).collect(Collectors.toSet()));
        }
        expired.sort(Comparator.comparingLong(SessionView::id));
        return expired;
    }
}
