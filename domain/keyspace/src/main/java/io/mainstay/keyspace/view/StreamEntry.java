package io.mainstay.keyspace.view;

import io.mainstay.keyspace.view.collection.Weighted;

/// An entry of a stream.
///
/// @param fields alternating names and values
public record StreamEntry(StreamId id, byte[][] fields, long usedBytes) implements Weighted {

    public static StreamEntry of(StreamId id, byte[][] fields) {
        long bytes = 88;
        for (byte[] field : fields) {
            bytes += 24L + field.length;
        }
        return new StreamEntry(id, fields, bytes);
    }
}
