package io.mainstay.kernel.controller;

import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.ReplicaReport;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Tracks the new replicas that receive nothing, for example because their source is corrupt. They
/// do not count toward a node's limit on concurrent moves. Confined to the thread that ticks.
final class StalledCopyTracker {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// A copy that only retries also receives a few bytes.
    private static final long MIN_PROGRESS_BYTES = 4 << 10;

    private record Replica(int node, int group) {}

    private record Progress(long receivedBytes, long atNanos) {}

    private Map<Replica, Progress> copies = Map.of();
    private long observedAt;

    void observe(DataGroups intent, ClusterProbe probe, long now) {
        Map<Replica, Progress> current = new HashMap<>();
        for (DataGroup group : intent.byId().values()) {
            for (int node : group.catchingUp()) {
                if (probe.replica(node, group.id()) instanceof ReplicaReport report) {
                    Replica replica = new Replica(node, group.id());
                    Progress last = copies.get(replica);
                    boolean hasAdvanced =
                            last == null
                                    || Math.abs(report.receivedBytes() - last.receivedBytes)
                                            >= MIN_PROGRESS_BYTES;
                    current.put(
                            replica,
                            hasAdvanced ? new Progress(report.receivedBytes(), now) : last);
                }
            }
        }
        copies = current;
        observedAt = now;
    }

    Set<Integer> stalledGroups(int node) {
        return copies.entrySet().stream()
                .filter(
                        copy ->
                                copy.getKey().node == node
                                        && observedAt - copy.getValue().atNanos >= STALL_NANOS)
                .map(copy -> copy.getKey().group)
                .collect(Collectors.toSet());
    }
}
