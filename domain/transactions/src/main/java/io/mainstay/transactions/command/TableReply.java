package io.mainstay.transactions.command;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Tag;

/// The reply of the state machines of jobs and message topics, as it is sent to other nodes.
@Encoded
public sealed interface TableReply {

    FieldCodec<TableReply> CODEC = FieldCodec.of(TableReply.class);

    @Tag(1)
    record Done() implements TableReply {}

    @Tag(2)
    record NotFound() implements TableReply {}

    @Tag(3)
    record Rejected(boolean retryable, String message) implements TableReply {}

    /// Reserved: the peer format has it, but no state machine returns it.
    @Tag(4)
    record Unknown(String message) implements TableReply {}

    /// @param notFound the message for [NotFound]
    default Result<Result.Empty> toResult(String notFound) {
        return switch (this) {
            case Done _ -> Result.DONE;
            case NotFound _ -> new Result.Rejected<>(Result.Kind.NOT_FOUND, notFound);
            case Rejected(boolean retryable, String message) ->
                    new Result.Rejected<>(
                            retryable ? Result.Kind.UNAVAILABLE : Result.Kind.INVALID, message);
            case Unknown(String message) -> new Result.Unknown<>(message);
        };
    }
}
