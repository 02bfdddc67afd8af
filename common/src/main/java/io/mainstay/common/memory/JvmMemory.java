package io.mainstay.common.memory;

import com.sun.management.HotSpotDiagnosticMXBean;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/// The memory limits of a JVM. No other class reads them: use a [MemoryPool] or a [HeapLimit].
///
/// @param tenuredBytes the part of the heap that can hold long-lived objects. The Serial collector
///     keeps a third for new ones, of which long-lived ones can take a third in turn
/// @param directBytes the limit for buffers outside the heap
public record JvmMemory(long heapBytes, long tenuredBytes, long directBytes) {

    private static final int SUSPECT_PERCENT = 90;

    /// The gap to [#SUSPECT_PERCENT] bounds the rate of forced collections.
    private static final int EXHAUSTED_PERCENT = 85;

    /// Loaded on first use, because the management beans delay the start of a command.
    private static final class Current {
        static final JvmMemory LIMITS =
                new JvmMemory(maxHeapBytes(), maxTenuredBytes(), maxDirectBytes());
    }

    public static JvmMemory current() {
        return Current.LIMITS;
    }

    /// Returns the limits of a JVM with G1 and the default for direct memory.
    public static JvmMemory ofHeap(long bytes) {
        return new JvmMemory(bytes, bytes, bytes);
    }

    /// Whether live objects take nearly all of this JVM's heap. It forces a full collection when the
    /// heap seems full, and is cheap otherwise.
    static boolean isHeapExhausted() {
        if (usedHeapPercent() < SUSPECT_PERCENT) {
            return false;
        }
        System.gc();
        return usedHeapPercent() >= EXHAUSTED_PERCENT;
    }

    private static long usedHeapPercent() {
        Runtime runtime = Runtime.getRuntime();
        return 100 * (runtime.totalMemory() - runtime.freeMemory()) / runtime.maxMemory();
    }

    static long maxHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    private static long maxTenuredBytes() {
        long oldBytes = Math.min(oldGenerationBytes(), maxHeapBytes());
        return oldBytes + (maxHeapBytes() - oldBytes) / 3;
    }

    private static long oldGenerationBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getUsage().getMax())
                .filter(bytes -> bytes > 0)
                .max()
                .orElseGet(JvmMemory::maxHeapBytes);
    }

    private static long maxDirectBytes() {
        long configured =
                Long.parseLong(
                        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                                .getVMOption("MaxDirectMemorySize")
                                .getValue());
        return configured > 0 ? configured : maxHeapBytes();
    }
}
