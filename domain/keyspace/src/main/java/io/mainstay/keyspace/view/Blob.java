package io.mainstay.keyspace.view;

import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.view.collection.PackedBytes;

/// An element of a list, or a chunk of a long string.
public final class Blob implements Weighted {
    private final Object packed;

    public Blob(byte[] bytes) {
        packed = PackedBytes.pack(bytes);
    }

    /// Copies a large element.
    public byte[] bytes() {
        return PackedBytes.unpack(packed);
    }

    public int length() {
        return PackedBytes.length(packed);
    }

    @Override
    public long usedBytes() {
        return 44L + length();
    }
}
