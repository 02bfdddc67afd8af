package io.mainstay.keyspace.view.collection;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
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

    /// A large element. Thread-safe.
    static final class Chunks {
        final byte[][] arrays;
        private final int length;

        /// Shared while it is in use. Otherwise each reply with this element would hold its own copy.
        private WeakReference<byte @Nullable []> joined = new WeakReference<>(null);

        private Chunks(byte[][] arrays, int length) {
            this.arrays = arrays;
            this.length = length;
        }

        private synchronized byte[] join() {
            if (joined.get() instanceof byte[] shared) {
                return shared;
            }
            ByteBuffer copy = ByteBuffer.allocate(length);
            for (byte[] chunk : arrays) {
                copy.put(chunk);
            }
            joined = new WeakReference<>(copy.array());
            return copy.array();
        }
    }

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
        return new Chunks(chunks, bytes.length);
    }

    /// May copy a large element. The caller must not modify the result.
    public static byte[] unpack(Object packed) {
        return packed instanceof byte[] flat ? flat : ((Chunks) packed).join();
    }

    public static int length(Object packed) {
        return packed instanceof byte[] flat ? flat.length : ((Chunks) packed).length;
    }
}
