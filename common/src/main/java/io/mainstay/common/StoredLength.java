package io.mainstay.common;

/// Checks the lengths in commands and snapshots, so that a corrupt one cannot exhaust the heap.
public final class StoredLength {

    private StoredLength() {}

    /// Reads a long that gives the number of longs that follow it.
    public static int readLongCount(StoredInput in) {
        return check(in.getLong(), Long.BYTES, in.remaining());
    }

    /// Returns `count` if the remaining bytes can hold that many elements.
    public static int check(long count, int elementBytes, long remainingBytes) {
        if (count < 0 || count > Math.min(Integer.MAX_VALUE, remainingBytes / elementBytes)) {
            throw new IllegalArgumentException(
                    "Invalid stored length: %d elements in %d bytes"
                            .formatted(count, remainingBytes));
        }
        return (int) count;
    }
}
