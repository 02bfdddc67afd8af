package io.mainstay.topics.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.List;

/// The durable progress of a share group in a partition.
///
/// @param epoch the state epoch; increases when a tool resets the group's offset
/// @param start the first offset that is not settled; [#UNKNOWN] before the first read
/// @param ranges the states of offsets from `start` on, in offset order; offsets that are not
///     listed were never delivered
@Encoded
public record ShareProgress(int epoch, long start, List<Range> ranges) {

    public static final FieldCodec<ShareProgress> CODEC = FieldCodec.of(ShareProgress.class);

    public static final long UNKNOWN = -1;

    /// @param last inclusive
    /// @param deliveryCount the number of times that these records were delivered
    public record Range(long first, long last, DeliveryState state, int deliveryCount) {}

    /// The state of records that were delivered at least once.
    public enum DeliveryState implements NumberedEnum {
        /// Available for redelivery.
        AVAILABLE(0),
        /// Never delivered again.
        SETTLED(1),
        /// Rejected by a member, and waiting to be written to the group's dead letter topic.
        REJECTED(2),
        /// At the group's delivery limit, and waiting to be written to its dead letter topic.
        EXHAUSTED(3);

        private final int number;

        DeliveryState(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// Counts the settled records after the start offset.
    public long settledAfterStart() {
        return ranges.stream()
                .filter(range -> range.state() == DeliveryState.SETTLED)
                .mapToLong(range -> range.last() - range.first() + 1)
                .sum();
    }
}
