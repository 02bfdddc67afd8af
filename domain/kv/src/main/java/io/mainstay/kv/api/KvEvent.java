package io.mainstay.kv.api;

import io.mainstay.common.collection.Weighted;

import org.jspecify.annotations.Nullable;

/// One change of a key.
///
/// @param current null if the key was deleted
/// @param previous null if the key was created
@SuppressWarnings("ArrayRecordComponent")
public record KvEvent(
        long revision,
        long timeMs,
        byte[] key,
        @Nullable KvEntry current,
        @Nullable KvEntry previous)
        implements Weighted {

    private static final int OVERHEAD_BYTES = 48;

    /// `current` counts as a key of the store, or as `previous` of a later event.
    @Override
    public long usedBytes() {
        return OVERHEAD_BYTES + (previous == null ? 0 : previous.usedBytes());
    }
}
