package io.mainstay.registry.lease;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Tells the death of a machine from a fault of the network, by who was heard since.
///
/// A network that fails between them and us takes many hosts at a time, and a beat that was sent
/// after that does not arrive. So silence is taken for death where few hosts are silent, and at
/// least [#MIN_WITNESSES] others were heard *after* the silent ones had missed a beat: what carried
/// those beats would have carried theirs. Few is one host, or the share of all hosts that is no
/// mass loss of instances either. A host that had missed its beats before others were heard last
/// did not fall silent with them: each such moment is judged for itself.
public final class HostFailureDetector {

    /// Other hosts that must have been heard since.
    public static final int MIN_WITNESSES = 2;

    private HostFailureDetector() {}

    /// Hosts whose silent instances are dead; none if the network may have failed.
    ///
    /// @param ratio share of all hosts that may be silent at a time, if that is more than one
    public static Set<String> findDeadHosts(Collection<HostLiveness> hosts, double ratio) {
        int maxFailures = Math.max(1, (int) (ratio * hosts.size()));
        List<HostLiveness> unresponsive =
                hosts.stream()
                        .filter(HostLiveness::isUnresponsive)
                        .sorted(Comparator.comparingLong(HostLiveness::lastHeartbeatNanos))
                        .toList();
        if (unresponsive.isEmpty()) {
            List<HostLiveness> partlyMissing = hosts.stream().filter(host -> host.missing() > 0).toList();
            return failedTogether(partlyMissing, Long.MIN_VALUE, hosts, maxFailures) ? names(partlyMissing) : Set.of();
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
            if (failedTogether(together, together.getFirst().lastHeartbeatNanos(), hosts, maxFailures)) {
                dead.addAll(names(together));
            }
        }
        return dead;
    }

    /// @param candidates hosts that may have fallen silent at the same moment
    /// @param lastHeartbeatNanos when the first of them was heard last: who was lost before that
    ///     has a story of its own
    private static boolean failedTogether(
            List<HostLiveness> candidates, long lastHeartbeatNanos, Collection<HostLiveness> hosts, int maxFailures) {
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
