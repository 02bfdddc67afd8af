package io.mainstay.log.api;

import io.mainstay.common.NumberedEnum;

import java.util.List;

/// How far a share group is with a partition.
///
/// @param epoch of this state: rises when a tool puts the group elsewhere
/// @param start the first offset that is not settled; [#UNKNOWN]: nobody has read yet
/// @param ranges what is known of offsets from there on, in their order; what is missing was never
///     given to anybody
public record ShareProgress(int epoch, long start, List<Range> ranges) {

    public static final long UNKNOWN = -1;

    /// @param last of the range, which belongs to it
    /// @param deliveryCount how often they were given
    public record Range(long first, long last, DeliveryState state, int deliveryCount) {}

    /// What becomes of records that were given.
    public enum DeliveryState implements NumberedEnum {
        /// Somebody gets them again.
        AVAILABLE(0),
        /// They are done with.
        SETTLED(1),
        /// A member rejected them: they are on their way to the group's dead letters.
        REJECTED(2),
        /// They were given as often as the group allows: likewise.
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

    /// Records behind the start that are done with.
    public long settledAfterStart() {
        return ranges.stream()
                .filter(range -> range.state() == DeliveryState.SETTLED)
                .mapToLong(range -> range.last() - range.first() + 1)
                .sum();
    }
}
