package io.mainstay.registry.service;

import io.mainstay.registry.api.InstanceKey;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Detects that this node is isolated from the leader of a raft group, and decides which
/// registrations it accepts anyway. Thread-safe.
///
/// ```
/// has leader ── no leader for the timeout ──> isolated
///     ^                                          │ leader found
///     └──────── after one minute ──────── recovering
/// ```
/// While isolated, the node redirects a registering instance to another node once, and accepts it
/// provisionally if it retries. While recovering, the raft log delivers what the other nodes
/// decided in the meantime.
final class IsolationDetector {

    /// The wildcard in the list of consistent namespaces.
    static final String ALL_NAMESPACES = "*";

    private static final long RECOVERY_NANOS = Duration.ofMinutes(1).toNanos();

    /// Stock clients that have no other node retry after 30 s.
    private static final long REDIRECT_RETENTION_NANOS = Duration.ofMinutes(5).toNanos();

    private static final int MAX_REDIRECTED = 100_000;

    /// The way to handle a registration.
    enum Decision {
        /// Propose it to the raft log.
        PROPOSE,
        /// Reject it, so that the client tries another node, which may have a leader.
        REDIRECT,
        /// Serve it from this node until it is in the raft log.
        ACCEPT_PROVISIONALLY
    }

    private final long timeoutNanos;
    private final Set<String> consistentNamespaces;

    /// When each raft group lost its leader.
    private final Map<Integer, Long> leaderlessSince = new ConcurrentHashMap<>();

    /// When each raft group had a leader again after isolation.
    private final Map<Integer, Long> recoveredAt = new ConcurrentHashMap<>();

    /// When each instance was redirected, oldest first.
    private final LinkedHashMap<InstanceKey, Long> redirectedAt = new LinkedHashMap<>();

    /// @param timeout time without a leader after which the node counts as isolated
    /// @param consistentNamespaces namespaces that accept no provisional registrations
    IsolationDetector(Duration timeout, Set<String> consistentNamespaces) {
        this.timeoutNanos = timeout.toNanos();
        this.consistentNamespaces = Set.copyOf(consistentNamespaces);
    }

    /// @param leaders the leader by raft group; -1 if there is none
    void update(Map<Integer, Integer> leaders, long now) {
        leaders.forEach(
                (group, leader) -> {
                    if (leader < 0) {
                        leaderlessSince.putIfAbsent(group, now);
                        return;
                    }
                    if (isIsolated(group, now)) {
                        recoveredAt.put(group, now);
                    }
                    leaderlessSince.remove(group);
                });
    }

    boolean isIsolated(int group, long now) {
        Long since = leaderlessSince.get(group);
        return since != null && now - since >= timeoutNanos;
    }

    /// Returns whether the raft log may still deliver what other nodes decided while this node was
    /// isolated.
    boolean isRecovering(int group, long now) {
        Long at = recoveredAt.get(group);
        return isIsolated(group, now) || at != null && now - at < RECOVERY_NANOS;
    }

    boolean allowsProvisional(String namespace) {
        return !consistentNamespaces.contains(namespace)
                && !consistentNamespaces.contains(ALL_NAMESPACES);
    }

    Decision decide(int group, InstanceKey key, long now) {
        if (!isIsolated(group, now) || !allowsProvisional(key.namespace())) {
            return Decision.PROPOSE;
        }
        synchronized (redirectedAt) {
            for (var iterator = redirectedAt.values().iterator();
                    iterator.hasNext() && now - iterator.next() > REDIRECT_RETENTION_NANOS; ) {
                iterator.remove();
            }
            if (redirectedAt.containsKey(key) || redirectedAt.size() >= MAX_REDIRECTED) {
                return Decision.ACCEPT_PROVISIONALLY;
            }
            redirectedAt.put(key, now);
            return Decision.REDIRECT;
        }
    }
}
