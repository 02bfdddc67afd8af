package io.mainstay.kv.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.collection.Weighted;

/// One version of a key.
///
/// @param version the number of writes since the key was created
/// @param lease the id of the lease that holds the key, or 0
/// @param flags Consul's opaque number
/// @param lockIndex how often a Consul session has acquired the key
@SuppressWarnings("ArrayRecordComponent")
@Encoded
public record KvEntry(
        byte[] key,
        byte[] value,
        long createRevision,
        long modRevision,
        long version,
        long lease,
        long flags,
        long lockIndex)
        implements Weighted {

    private static final int OVERHEAD_BYTES = 128;
    private static final int REGION_BYTES = 1 << 20;

    @Override
    public long usedBytes() {
        return OVERHEAD_BYTES + heapOf(key) + heapOf(value);
    }

    /// A large array takes whole regions of a small heap. All replicas must count alike.
    static long heapOf(byte[] bytes) {
        long padded = bytes.length + 16L;
        return padded <= REGION_BYTES / 2
                ? bytes.length
                : Math.ceilDiv(padded, REGION_BYTES) * REGION_BYTES;
    }
}
