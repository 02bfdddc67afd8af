package io.mainstay.common;

import java.nio.ByteBuffer;

/// Checks the lengths in commands and snapshots, so that a corrupt one cannot exhaust the heap.
public final class StoredLength {

    private StoredLength() {}

    /// Reads a long that gives the number of longs that follow it.
    public static int readLongCount(ByteBuffer in) {
        return check(in.getLong(), Long.BYTES, in);
    }

    /// Returns `count` if the rest of `in` can hold that many elements.
    public static int check(long count, int elementBytes, ByteBuffer in) {
        if (count < 0 || count > in.remaining() / elementBytes) {
            throw new IllegalArgumentException(
                    "Invalid stored length: %d elements in %d bytes"
                            .formatted(count, in.remaining()));
        }
        return (int) count;
    }
}
