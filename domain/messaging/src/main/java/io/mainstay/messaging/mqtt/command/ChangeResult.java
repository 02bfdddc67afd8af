package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.NumberedEnum;

import java.util.List;

/// The result of a [SessionChange].
public record ChangeResult(Status status, List<Long> values) {
    public static final ChangeResult OK = of(Status.OK);

    public static ChangeResult of(Status status) {
        return new ChangeResult(status, List.of());
    }

    public static ChangeResult ok(List<Long> values) {
        return new ChangeResult(Status.OK, values);
    }

    public boolean isOk() {
        return status == Status.OK;
    }

    public enum Status implements NumberedEnum {
        OK(0),
        /// The connection has lost its session. If that is because the node's lease ended, the change may have been applied.
        DISCONNECTED(1),
        /// A memory limit is reached; nothing has changed.
        FULL(2),
        /// The client id belongs to another user.
        DENIED(3),
        NOT_FOUND(4);

        private final int number;

        Status(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
