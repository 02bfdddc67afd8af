package io.mainstay.common.memory;

import com.sun.management.HotSpotDiagnosticMXBean;

import java.lang.management.ManagementFactory;

/// Estimates the heap that arrays and strings take, with compressed references. The results depend
/// on the JVM's collector, so they must not decide anything in a state machine.
public final class HeapSize {

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int STRING_BYTES = 24;
    private static final int ALIGNMENT = 8;

    /// Half of G1's smallest region.
    private static final int MIN_HUMONGOUS_BYTES = 512 << 10;

    /// Loaded with the first large array.
    private static final class G1 {
        /// 0 with another collector.
        static final long REGION_BYTES =
                Long.parseLong(
                        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                                .getVMOption("G1HeapRegionSize")
                                .getValue());
    }

    private HeapSize() {}

    public static long ofBytes(long length) {
        return roundUp(ARRAY_HEADER_BYTES + length, ALIGNMENT) + paddingOf(length);
    }

    /// Returns the unusable heap behind a byte array. G1 gives whole regions to an array that is
    /// larger than half a region.
    public static long paddingOf(long length) {
        long bytes = ARRAY_HEADER_BYTES + length;
        return bytes > MIN_HUMONGOUS_BYTES && G1.REGION_BYTES > 0 && bytes > G1.REGION_BYTES / 2
                ? roundUp(bytes, G1.REGION_BYTES) - bytes
                : 0;
    }

    /// Takes time proportional to the length.
    public static long of(String text) {
        return text.isEmpty() ? 0 : STRING_BYTES + ofBytes(encodedLength(text));
    }

    /// Returns the bytes of the characters: one each if all are Latin-1, and otherwise two.
    public static long encodedLength(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                return 2L * text.length();
            }
        }
        return text.length();
    }

    private static long roundUp(long bytes, long unit) {
        return (bytes + unit - 1) / unit * unit;
    }
}
