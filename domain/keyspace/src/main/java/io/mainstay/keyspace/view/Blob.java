package io.mainstay.keyspace.view;

import io.mainstay.keyspace.view.collection.Weighted;

/// An element of a list, or a chunk of a long string.
public record Blob(byte[] bytes) implements Weighted {

    @Override
    public long usedBytes() {
        return 44L + bytes.length;
    }
}
