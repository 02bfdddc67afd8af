package io.mainstay.rocketmq.pop.state;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.timer.ClockReading;

import java.util.List;

/// A change of one cursor. Every command is conditional, so any node may propose it, and may propose it again.
@Encoded
@Since(PopCommand.LEVEL)
@CodedBy(PopCommandCodec.class)
public sealed interface PopCommand {

    /// The format level of the first of these commands.
    int LEVEL = FormatLevel.V0_3;

    FieldCodec<PopCommand> CODEC = FieldCodec.of(PopCommand.class);

    CursorKey key();

    /// Replaces the cursor with one that has no unacked messages, if its epoch is `expectedEpoch`.
    record Seek(CursorKey key, long expectedEpoch, long epoch, long offset) implements PopCommand {}

    /// Deletes the cursor if it has this version.
    record Drop(CursorKey key, long version) implements PopCommand {}

    /// Decides on visible and new messages, if the cursor has this version. New messages below `next` that are in no list are skipped.
    ///
    /// @param start the first offset that the queue retains
    /// @param isOrdered whether any invisible message makes the command fail
    /// @param skipped visible messages that no member wants, or that no longer exist
    record Take(
            CursorKey key,
            long version,
            long start,
            long next,
            boolean isOrdered,
            long invisibleMs,
            ClockReading clock,
            List<Long> delivered,
            List<Parked> parked,
            List<Long> skipped)
            implements PopCommand {}

    /// A message that is left to another subscription of the group.
    ///
    /// @param topic the number of the subscribed topic, which differs from the queue's for a retry
    /// @param filter the fingerprint of the subscription's filter; 0 for any
    @Encoded
    record Parked(long offset, int topic, long filter) {}

    /// Changes those of the messages whose latest delivery has this receipt.
    record Settle(
            CursorKey key,
            long receipt,
            Settlement settlement,
            long invisibleMs,
            ClockReading clock,
            List<Long> offsets)
            implements PopCommand {}

    enum Settlement implements NumberedEnum {
        ACK(1),
        /// Restarts the invisibility.
        HIDE(2),
        /// Undoes a delivery that did not reach the consumer.
        RELEASE(3);

        private final int number;

        Settlement(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
