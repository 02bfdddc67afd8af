package io.mainstay.server.health;

import com.sun.management.ThreadMXBean;
import com.sun.management.UnixOperatingSystemMXBean;

import io.mainstay.head.base.ProcessStats;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.platform.real.LinuxProcess;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.List;

/// Reads process statistics from the JVM and Linux. A value that the system does not provide is -1.
/// Thread-safe.
public final class ProcessProbe {

    private final Journal journal;
    private final MemoryProbe memory;

    private final long maxThreads = LinuxProcess.maxThreads();

    public ProcessProbe(Journal journal, MemoryProbe memory) {
        this.journal = journal;
        this.memory = memory;
    }

    ProcessStats read() {
        long openFiles = -1;
        long maxFiles = -1;
        var system = ManagementFactory.getOperatingSystemMXBean();
        if (system instanceof UnixOperatingSystemMXBean unix) {
            openFiles = unix.getOpenFileDescriptorCount();
            maxFiles = unix.getMaxFileDescriptorCount();
        }
        double load = system.getSystemLoadAverage();
        long waiting =
                load < 0 ? -1 : Math.max(0, Math.round(load - system.getAvailableProcessors()));
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        long collections =
                collectors.stream()
                        .mapToLong(collector -> Math.max(0, collector.getCollectionCount()))
                        .sum();
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        JournalStats journalStats = journal.stats();
        return new ProcessStats(
                openFiles,
                maxFiles,
                ManagementFactory.getThreadMXBean().getThreadCount(),
                maxThreads,
                waiting,
                collections,
                collectedBytes(heap),
                journalStats.end(),
                journalStats.syncs(),
                journalStats.syncNanos(),
                new ProcessStats.Memory(
                        heap.getUsed(),
                        heap.getCommitted(),
                        ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage().getUsed(),
                        memory.read().directBytes(),
                        Math.max(0, LinuxProcess.residentBytes())));
    }

    /// Returns the bytes that were allocated and are no longer in the heap.
    private static long collectedBytes(MemoryUsage heap) {
        return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
                ? Math.max(0, threads.getTotalThreadAllocatedBytes() - heap.getUsed())
                : -1;
    }
}
