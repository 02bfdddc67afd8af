package io.mainstay.server.health;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.platform.Disk;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;

/// A node's capacity for hosting data replicas: replicas of the raft groups that hold durable
/// queues, topics and transactions.
///
/// @param freeBytes the free space on the data directory's disk; -1 if unknown
/// @param journalBytes the size of the node's journal and sealed segments, which contain its data replicas
/// @param busyPercent the one-minute load average as a percentage of the CPU count; above 100, work
///     is queuing. 0 if the system does not report it
/// @param acceptsReplicas whether the node may host data replicas
@Encoded
public record NodeCapacity(
        long freeBytes, long journalBytes, int busyPercent, boolean acceptsReplicas) {

    public static final FieldCodec<NodeCapacity> CODEC = FieldCodec.of(NodeCapacity.class);

    /// Used for a node of an earlier release.
    public static final NodeCapacity UNKNOWN = new NodeCapacity(-1, 0, 0, false);

    public static NodeCapacity of(
            Disk disk, Journal journal, long sealedBytes, boolean acceptsReplicas) {
        long free;
        try {
            free = disk.usableBytes();
        } catch (IOException e) {
            free = -1;
        }
        JournalStats journalStats = journal.stats();
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        double load = Math.max(0, system.getSystemLoadAverage());
        return new NodeCapacity(
                free,
                (long) journalStats.segments() * journalStats.segmentBytes() + sealedBytes,
                (int) Math.round(100 * load / system.getAvailableProcessors()),
                acceptsReplicas);
    }
}
