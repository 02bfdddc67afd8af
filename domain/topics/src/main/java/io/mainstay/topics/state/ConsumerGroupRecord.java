package io.mainstay.topics.state;

import org.jspecify.annotations.Nullable;

/// A record that the group coordinator wrote to a partition of `__consumer_offsets`.
///
/// @param number its sequential number within the partition
/// @param producerId the producer of the open transaction that it belongs to; -1 if it is committed
/// @param value `null` for a tombstone
public record ConsumerGroupRecord(
        long number, long producerId, short producerEpoch, byte[] key, byte @Nullable [] value) {

    /// Returns this record as it is after its transaction commits.
    ConsumerGroupRecord committed() {
        return producerId < 0 ? this : new ConsumerGroupRecord(number, -1, (short) -1, key, value);
    }
}
