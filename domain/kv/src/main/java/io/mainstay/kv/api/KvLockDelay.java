package io.mainstay.kv.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.collection.Weighted;

/// A key that cannot be locked yet, because the lease that held it has just ended.
///
/// @param untilMs in the raft group's time
@SuppressWarnings("ArrayRecordComponent")
@Encoded
public record KvLockDelay(byte[] key, long untilMs) implements Weighted {

    private static final int OVERHEAD_BYTES = 56;

    @Override
    public long usedBytes() {
        return OVERHEAD_BYTES + KvEntry.heapOf(key);
    }
}
