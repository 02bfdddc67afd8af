package io.mainstay.kernel.controller;

import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// Tracks the replicas that stay fenced during a move. A failure is remembered after its replica is
/// deleted, or the planner would start the same move again at once. Confined to the thread that
/// ticks.
final class FailedReplicaTracker {
    /// The backoff after a failure, as a multiple of the timeout.
    private static final int BACKOFF_FACTOR = 10;

    private record Replica(int node, int group) {}

    private final long timeoutNanos;
    private final Map<Replica, Long> failedAt = new HashMap<>();
    private Map<Replica, Long> fencedSince = Map.of();

    /// @param timeout how long a replica may take to recover by itself
    FailedReplicaTracker(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
    }

    /// @param isFenced takes a node and a group
    void observe(DataGroups intent, BiPredicate<Integer, Integer> isFenced, long now) {
        Map<Replica, Long> fenced = new HashMap<>();
        for (DataGroup group : intent.byId().values()) {
            for (int node : group.replicas()) {
                if (group.moving() && isFenced.test(node, group.id())) {
                    Replica replica = new Replica(node, group.id());
                    long since = fencedSince.getOrDefault(replica, now);
                    fenced.put(replica, since);
                    if (now - since >= timeoutNanos) {
                        failedAt.put(replica, now);
                    }
                }
            }
        }
        fencedSince = fenced;
        failedAt.values().removeIf(at -> now - at > BACKOFF_FACTOR * timeoutNanos);
    }

    Set<Integer> failedGroups(int node) {
        return failedAt.keySet().stream()
                .filter(replica -> replica.node == node)
                .map(Replica::group)
                .collect(Collectors.toSet());
    }
}
