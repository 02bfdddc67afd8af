package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.RaftGroupsConfig;

import java.time.Duration;

/// The sizes and intervals of the work on sealed segments.
///
/// @param tailBytes the journal bytes after which a payload is sealed. Also the garbage that a
///     node's segments may always hold
/// @param segmentBytes the payload bytes that fill a segment
/// @param windowBytes the address range that one task on an apply thread examines
/// @param checkInterval the time between two searches of a replica for released payloads, and
///     before the first retry of a failed job
/// @param minLinkedShare the part of a journal segment that must stay live for it to be linked
public record SegmentPolicy(
        long tailBytes,
        long segmentBytes,
        long windowBytes,
        Duration checkInterval,
        double minLinkedShare) {
    /// Bounds a segment's index, which is loaded as a whole.
    static final int MAX_PAYLOADS = 1 << 16;

    public static SegmentPolicy of(RaftGroupsConfig config) {
        return new SegmentPolicy(
                config.payloadSpanBytes(),
                Math.min(config.snapshotLogBytes(), 64 << 20),
                8 << 20,
                Duration.ofSeconds(5),
                2.0 / 3);
    }

    boolean isFull(long bytes, int payloads) {
        return bytes >= segmentBytes || payloads >= MAX_PAYLOADS;
    }
}
