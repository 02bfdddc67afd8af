package io.mainstay.server.health;

import io.mainstay.common.Check;
import io.mainstay.common.memory.JvmMemory;
import io.netty.util.internal.PlatformDependent;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// Measures this JVM's memory. Thread-safe.
///
/// Heap usage says little, because the heap fills with garbage until the next collection. The usage
/// after the last collection is the live data, plus whatever has become garbage since.
public final class JvmMemoryProbe implements MemoryProbe {

    private final MemoryPoolMXBean old = oldGeneration();
    private final List<MemoryPoolMXBean> edens =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().contains("Eden"))
                    .toList();
    private final BufferPoolMXBean buffers =
            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .findFirst()
                    .orElseThrow();

    /// Finds the pool by name, or else takes the largest. Collectors call it Tenured Gen, PS Old
    /// Gen, G1 Old Gen or ZGC Old Generation.
    private static MemoryPoolMXBean oldGeneration() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .filter(pool -> pool.getCollectionUsage() != null)
                .max(
                        Comparator.<MemoryPoolMXBean, Boolean>comparing(
                                        pool ->
                                                pool.getName().contains("Old")
                                                        || pool.getName().contains("Tenured"))
                                .thenComparing(pool -> pool.getUsage().getMax()))
                .orElseThrow();
    }

    @Override
    public Reading read() {
        MemoryUsage live =
                Check.present(
                        old.getCollectionUsage(),
                        "no collection usage for memory pool %s",
                        old.getName());
        // The Serial collector leaves in eden what does not fit into the old generation.
        long overflow =
                edens.stream()
                        .map(MemoryPoolMXBean::getCollectionUsage)
                        .filter(Objects::nonNull)
                        .mapToLong(MemoryUsage::getUsed)
                        .sum();
        // Netty counts its own buffers against the same limit, and returns -1 if it does not count
        // them.
        long direct = Math.max(PlatformDependent.usedDirectMemory(), buffers.getMemoryUsed());
        return new Reading(
                old.getUsage().getUsed(),
                live.getUsed() + overflow,
                JvmMemory.current().tenuredBytes(),
                direct,
                JvmMemory.current().directBytes());
    }

    @Override
    public void collect() {
        System.gc();
    }
}
