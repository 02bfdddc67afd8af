package io.mainstay.registry.lease;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Distinguishes a host failure from a network fault, by checking which hosts have sent heartbeats
/// since.
///
/// A network fault affects many hosts at once, and no heartbeat sent after it arrives. Missing
/// hosts are therefore considered dead if they are few, and at least [#MIN_WITNESSES] other hosts
/// sent a heartbeat *after* they missed theirs: that network would have delivered their heartbeats
/// too.
///
/// "Few" is one host, or the share of all hosts given by the global protection ratio. A host that
/// missed its heartbeats before the last heartbeat of other missing hosts did not fail together
/// with them, so each such group is evaluated separately.
public final class HostFailureDetector {

    /// The number of other hosts that must have sent a heartbeat since.
    public static final int MIN_WITNESSES = 2;

    private HostFailureDetector() {}

    /// Returns the hosts whose missing instances are dead; empty if the network may have failed.
    ///
    /// @param ratio share of all hosts that may fail at the same time; one host always may
    public static Set<String> findDeadHosts(Collection<HostLiveness> hosts, double ratio) {
        int maxFailures = Math.max(1, (int) (ratio * hosts.size()));
        List<HostLiveness> unresponsive =
                hosts.stream()
                        .filter(HostLiveness::isUnresponsive)
                        .sorted(Comparator.comparingLong(HostLiveness::lastHeartbeatNanos))
                        .toList();
        if (unresponsive.isEmpty()) {
            List<HostLiveness> partlyMissing =
                    hosts.stream().filter(host -> host.missing() > 0).toList();
            return failedTogether(partlyMissing, Long.MIN_VALUE, hosts, maxFailures)
                    ? names(partlyMissing)
                    : Set.of();
        }
        Set<String> dead = new HashSet<>();
        for (int from = 0, to; from < unresponsive.size(); from = to) {
            long missed = unresponsive.get(from).missedNanos();
            for (to = from + 1; to < unresponsive.size(); to++) {
                if (unresponsive.get(to).lastHeartbeatNanos() > missed) {
                    break;
                }
                missed = Math.max(missed, unresponsive.get(to).missedNanos());
            }
            List<HostLiveness> together = unresponsive.subList(from, to);
            if (failedTogether(
                    together, together.getFirst().lastHeartbeatNanos(), hosts, maxFailures)) {
                dead.addAll(names(together));
            }
        }
        return dead;
    }

    /// @param candidates hosts that may have stopped at the same moment
    /// @param lastHeartbeatNanos the earliest of their last heartbeats; a host that was lost before
    ///     then is a separate failure
    private static boolean failedTogether(
            List<HostLiveness> candidates,
            long lastHeartbeatNanos,
            Collection<HostLiveness> hosts,
            int maxFailures) {
        long missed = candidates.stream().mapToLong(HostLiveness::missedNanos).max().orElse(0);
        int witnesses = 0;
        int suspects = candidates.size();
        for (HostLiveness host : hosts) {
            if (candidates.contains(host)) {
                continue;
            }
            if (host.lastHeartbeatNanos() > missed) {
                witnesses++;
            } else if (host.late() && !host.wasLostBefore(lastHeartbeatNanos)) {
                suspects++;
            }
        }
        return witnesses >= MIN_WITNESSES && suspects <= maxFailures;
    }

    private static Set<String> names(List<HostLiveness> hosts) {
        return hosts.stream().map(HostLiveness::host).collect(Collectors.toUnmodifiableSet());
    }
}
