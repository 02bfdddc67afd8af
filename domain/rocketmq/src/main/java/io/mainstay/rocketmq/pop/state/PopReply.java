package io.mainstay.rocketmq.pop.state;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// The result of a command.
///
/// @param receipt identifies the delivery of a take; otherwise 0
@Encoded
public record PopReply(Status status, long receipt) {

    public static final FieldCodec<PopReply> CODEC = FieldCodec.of(PopReply.class);

    public enum Status implements NumberedEnum {
        DONE(1),
        /// The cursor has changed, or the messages were delivered again.
        CONFLICT(2),
        /// The messages are not unacked.
        GONE(3),
        /// The raft group has no room for another cursor.
        FULL(4);

        private final int number;

        Status(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    static PopReply of(Status status) {
        return new PopReply(status, 0);
    }
}
