package io.mainstay.messaging.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.Result;
import io.mainstay.common.Result.Kind;

/// The reasons for rejecting a [TopologyChange] or a request to a queue.
public enum MessagingError implements NumberedEnum, Result.Reason {
    /// The named resource does not exist (AMQP 404).
    NOT_FOUND(0, Kind.NOT_FOUND),
    /// The resource exists with different properties or is in use, or an argument is invalid
    /// (AMQP 406).
    PRECONDITION_FAILED(1, Kind.CONFLICT),
    /// The name is reserved, or the operation is never permitted (AMQP 403).
    ACCESS_REFUSED(2, Kind.INVALID),
    /// The queue is exclusive to another connection (AMQP 405).
    RESOURCE_LOCKED(3, Kind.CONFLICT),
    /// An unknown exchange type or a similar error (AMQP 503, which closes the connection).
    COMMAND_INVALID(4, Kind.INVALID),
    /// The queue exists, but its raft group is fenced or has no leader (AMQP 404, which
    /// RabbitMQ returns for a queue whose node is down).
    INACCESSIBLE(5, Kind.UNAVAILABLE),
    /// A limit is reached or writes are currently impossible; the client should retry (AMQP 506
    /// or 541).
    UNAVAILABLE(6, Kind.UNAVAILABLE);

    private final int number;
    private final Kind kind;

    MessagingError(int number, Kind kind) {
        this.number = number;
        this.kind = kind;
    }

    /// Narrows the reason of a rejection. Every other reason is one of the raft group.
    public static MessagingError of(Result.Reason reason) {
        return switch (reason) {
            case MessagingError error -> error;
            case TopologyLimitError _ -> PRECONDITION_FAILED;
            default -> UNAVAILABLE;
        };
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public Kind kind() {
        return kind;
    }

    @Override
    public String code() {
        return name();
    }
}
