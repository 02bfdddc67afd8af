package io.mainstay.server.node;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.platform.Disk;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;

/// How much room there is on a node for copies of queues.
///
/// @param freeBytes of the disk with the data directory; -1 if they are not known
/// @param journalBytes what the node's journal takes: copies of queues are in there
/// @param busyPercent the work of its machine in the last minute, by that of all its processors;
///     above 100 some of it waits. 0 where the system does not tell
/// @param acceptsReplicas whether it may have copies of queues
record NodeCapacity(long freeBytes, long journalBytes, int busyPercent, boolean acceptsReplicas) {

    /// Of a node of an earlier release.
    static final NodeCapacity UNKNOWN = new NodeCapacity(-1, 0, 0, false);

    static NodeCapacity of(Disk disk, Journal journal, boolean acceptsReplicas) {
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
                (long) journalStats.segments() * journalStats.segmentBytes(),
                (int) Math.round(100 * load / system.getAvailableProcessors()),
                acceptsReplicas);
    }

    void write(FieldWriter out) {
        out.number(freeBytes).number(journalBytes).number(busyPercent).flag(acceptsReplicas);
    }

    static NodeCapacity read(FieldReader in) {
        return new NodeCapacity(in.number(), in.number(), (int) in.number(), in.flag());
    }
}
