package io.mainstay.kernel.group.engine;

import io.mainstay.platform.Clock;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

import java.util.concurrent.TimeUnit;

/// Drops the entries that a follower fetches, until the leader has deleted them and offers its
/// snapshot instead. To raft this is a slow follower: it keeps its log and its votes.
///
/// Gives up if the leader commits nothing meanwhile, since it may need this replica for a majority.
/// Thread-safe.
final class LogSkipper {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Clock clock;
    private volatile boolean isActive;
    private volatile long progressAt;

    /// Confined to the driver thread.
    private long highWatermark = -1;

    LogSkipper(Clock clock) {
        this.clock = clock;
    }

    void start() {
        progressAt = clock.nanoTime();
        isActive = true;
    }

    boolean isActive() {
        return isActive && clock.nanoTime() - progressAt < STALL_NANOS;
    }

    /// Removes the entries from a response while active, and returns whether it did.
    boolean strip(FetchResponseData fetched) {
        if (!isActive() || fetched.responses().isEmpty()) {
            return false;
        }
        var partition = fetched.responses().get(0).partitions().get(0);
        if (partition.snapshotId().epoch() >= 0) {
            isActive = false;
            return false;
        }
        if (partition.highWatermark() > highWatermark) {
            highWatermark = partition.highWatermark();
            progressAt = clock.nanoTime();
        }
        partition.setRecords(MemoryRecords.EMPTY);
        return true;
    }
}
