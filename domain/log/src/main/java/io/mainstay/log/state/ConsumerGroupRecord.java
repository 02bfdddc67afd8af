package io.mainstay.log.state;

import org.jspecify.annotations.Nullable;

/// A record of a partition of consumer groups.
///
/// @param number among those of the partition
/// @param producerId of the open transaction that it belongs to; -1: it counts
/// @param value `null`: the key is forgotten
public record ConsumerGroupRecord(
        long number, long producerId, short producerEpoch, byte[] key, byte @Nullable [] value) {

    /// The same, once its transaction is committed.
    ConsumerGroupRecord committed() {
        return producerId < 0 ? this : new ConsumerGroupRecord(number, -1, (short) -1, key, value);
    }
}
