package io.mainstay.registry.service;

import io.mainstay.registry.api.InstanceKey;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Whether this node is cut off from whoever leads its raft groups, and who may register here all the same. Thread-safe.
///
/// ```
/// a leader ── none for a while ──> cut off: a newcomer is sent to another node once, then taken
///    ^                                │
///    └──── healing: a minute ─────────┘ in which the log tells what was decided meanwhile
/// ```
final class IsolationDetector {

    /// All namespaces, in the list of those that are consistent.
    static final String ALL_NAMESPACES = "*";

    private static final long RECOVERY_NANOS = Duration.ofMinutes(1).toNanos();

    /// Stock clients that have no other node come again after 30 s.
    private static final long REDIRECT_RETENTION_NANOS = Duration.ofMinutes(5).toNanos();

    private static final int MAX_REDIRECTED = 100_000;

    /// What to do with a registration.
    enum Decision {
        /// It goes to the log.
        PROPOSE,
        /// Another node may have a leader.
        REDIRECT,
        /// This node shows it until the log has it.
        ACCEPT_PROVISIONALLY
    }

    private final long timeoutNanos;
    private final Set<String> consistentNamespaces;

    /// By group: since when it has had no leader.
    private final Map<Integer, Long> leaderlessSince = new ConcurrentHashMap<>();

    /// By group: when it had one again.
    private final Map<Integer, Long> recoveredAt = new ConcurrentHashMap<>();

    /// When who was sent elsewhere, the earliest first.
    private final LinkedHashMap<InstanceKey, Long> redirectedAt = new LinkedHashMap<>();

    /// @param timeout without a leader, after which the node counts as cut off
    /// @param consistentNamespaces namespaces in which nothing is taken then
    IsolationDetector(Duration timeout, Set<String> consistentNamespaces) {
        this.timeoutNanos = timeout.toNanos();
        this.consistentNamespaces = Set.copyOf(consistentNamespaces);
    }

    /// @param leaders by group, -1 where there is none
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

    /// Whether the log may still tell what others decided while this node was cut off.
    boolean isRecovering(int group, long now) {
        Long at = recoveredAt.get(group);
        return isIsolated(group, now) || at != null && now - at < RECOVERY_NANOS;
    }

    boolean allowsProvisional(String namespace) {
        return !consistentNamespaces.contains(namespace) && !consistentNamespaces.contains(ALL_NAMESPACES);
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
