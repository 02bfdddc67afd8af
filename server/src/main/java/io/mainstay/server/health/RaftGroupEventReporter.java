package io.mainstay.server.health;

import io.mainstay.kernel.group.RaftGroup;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Reports history events when a hosted raft group goes out of service and when it recovers.
///
/// The first election of a newly hosted group is no outage. So a group that has not had a leader
/// yet is reported only if it is fenced, or after a grace period. This includes the groups that the
/// node opens at its start.
///
/// Confined to one thread; the caller supplies the time.
final class RaftGroupEventReporter {

    private static final long FIRST_ELECTION_GRACE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Consumer<String> sink;

    /// The time from which each group is out of service if it has no leader.
    private final Map<String, Long> graceEndNanos = new HashMap<>();

    private final Set<String> down = new HashSet<>();

    RaftGroupEventReporter(Consumer<String> sink) {
        this.sink = sink;
    }

    /// Must be called every second.
    ///
    /// @param roles the local role in each group that is in use, by the group's name
    void tick(long nowNanos, Map<String, RaftGroup.Role> roles) {
        graceEndNanos.keySet().retainAll(roles.keySet());
        down.retainAll(roles.keySet());
        roles.forEach((group, role) -> check(nowNanos, group, role));
    }

    /// Returns the number of groups that were reported as out of service and have not recovered.
    int downCount() {
        return down.size();
    }

    private void check(long nowNanos, String group, RaftGroup.Role role) {
        if (role.hasLeader()) {
            graceEndNanos.put(group, nowNanos);
            if (down.remove(group)) {
                sink.accept("Raft group %s is back in service".formatted(group));
            }
            return;
        }
        long endNanos =
                graceEndNanos.computeIfAbsent(group, _ -> nowNanos + FIRST_ELECTION_GRACE_NANOS);
        boolean isOutage = role == RaftGroup.Role.FENCED || nowNanos - endNanos >= 0;
        if (isOutage && down.add(group)) {
            sink.accept("Raft group %s is out of service: %s".formatted(group, role));
        }
    }
}
