package io.mainstay.kernel.placement;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// The disk and the replicas of one node, as it reports them to the [GroupDirectory].
///
/// @param freeBytes the free space on the data directory's disk; -1 if unknown
/// @param copiedBytes the bytes that new data replicas received before they became voters, since
///     the node started
/// @param replicas the hosted replicas of every kind of raft group
/// @param fenced the groups whose replica is fenced
public record HostReport(
        long freeBytes, long copiedBytes, List<ReplicaReport> replicas, List<Integer> fenced) {

    /// Returns null if the node has no replica of the group.
    public @Nullable ReplicaReport replica(int group) {
        for (ReplicaReport replica : replicas) {
            if (replica.group() == group) {
                return replica;
            }
        }
        return null;
    }

    /// Returns the total size of the replicas.
    public long bytes() {
        return replicas.stream().mapToLong(ReplicaReport::bytes).sum();
    }

    /// Returns the total write rate of the replicas.
    public long writeBytesPerSecond() {
        return replicas.stream().mapToLong(ReplicaReport::writeBytesPerSecond).sum();
    }

    public void write(FieldWriter out) {
        out.number(freeBytes).number(copiedBytes).number(replicas.size());
        replicas.forEach(replica -> replica.write(out));
        DataGroup.writeNumbers(out, fenced);
    }

    /// Ignores fields that a later release appends.
    public static HostReport read(FieldReader in) {
        long freeBytes = in.number();
        long copiedBytes = in.number();
        List<ReplicaReport> replicas = new ArrayList<>();
        for (int left = in.count(11); left > 0; left--) {
            replicas.add(ReplicaReport.read(in));
        }
        return new HostReport(
                freeBytes, copiedBytes, List.copyOf(replicas), DataGroup.readNumbers(in));
    }
}
