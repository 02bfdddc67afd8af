package io.mainstay.keyspace.view;

import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.view.collection.PackedBytes;

import java.util.Arrays;

/// An entry of a stream.
public final class StreamEntry implements Weighted {
    private final StreamId id;

    /// A `byte[][]` unless one is large.
    private final Object[] packedFields;

    private final long usedBytes;

    private StreamEntry(StreamId id, Object[] packedFields, long usedBytes) {
        this.id = id;
        this.packedFields = packedFields;
        this.usedBytes = usedBytes;
    }

    /// @param fields names and values, alternating
    public static StreamEntry of(StreamId id, byte[][] fields) {
        long bytes = 88;
        for (byte[] field : fields) {
            bytes += 24L + field.length;
        }
        Object[] packed =
                bytes <= PackedBytes.MAX_FLAT_BYTES
                        ? fields
                        : Arrays.stream(fields).map(PackedBytes::pack).toArray();
        return new StreamEntry(id, packed, bytes);
    }

    public StreamId id() {
        return id;
    }

    /// Returns the names and values, alternating. Copies large ones.
    public byte[][] fields() {
        return packedFields instanceof byte[][] flat
                ? flat
                : Arrays.stream(packedFields).map(PackedBytes::unpack).toArray(byte[][]::new);
    }

    public int fieldCount() {
        return packedFields.length;
    }

    @Override
    public long usedBytes() {
        return usedBytes;
    }
}
