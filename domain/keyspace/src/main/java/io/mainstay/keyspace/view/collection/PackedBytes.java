package io.mainstay.keyspace.view.collection;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// Stores an element of a collection as one array, or as chunks if it is large. G1 gives a large
/// array whole regions, which can double its heap. The packed form is an `Object`, so that a small
/// element needs no wrapper.
public final class PackedBytes {
    /// Well below half of G1's smallest region.
    static final int CHUNK_BYTES = 32 << 10;

    /// Half of G1's smallest region, less an array's header.
    public static final int MAX_FLAT_BYTES = (512 << 10) - 64;

    private PackedBytes() {}

    public static Object pack(byte[] bytes) {
        if (bytes.length <= MAX_FLAT_BYTES) {
            return bytes;
        }
        byte[][] chunks = new byte[Math.ceilDiv(bytes.length, CHUNK_BYTES)][];
        for (int i = 0; i < chunks.length; i++) {
            int from = i * CHUNK_BYTES;
            chunks[i] = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + CHUNK_BYTES));
        }
        return chunks;
    }

    /// Copies a large element.
    public static byte[] unpack(Object packed) {
        if (packed instanceof byte[] flat) {
            return flat;
        }
        ByteBuffer joined = ByteBuffer.allocate(length(packed));
        for (byte[] chunk : (byte[][]) packed) {
            joined.put(chunk);
        }
        return joined.array();
    }

    public static int length(Object packed) {
        if (packed instanceof byte[] flat) {
            return flat.length;
        }
        byte[][] chunks = (byte[][]) packed;
        return (chunks.length - 1) * CHUNK_BYTES + chunks[chunks.length - 1].length;
    }
}
