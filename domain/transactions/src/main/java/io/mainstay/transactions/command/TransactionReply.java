package io.mainstay.transactions.command;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Tag;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionConflict;

/// The reply of the state machine of global transactions, as it is sent to other nodes.
@Encoded
public sealed interface TransactionReply {

    FieldCodec<TransactionReply> CODEC = FieldCodec.of(TransactionReply.class);

    /// The change is durable, applied, and visible to every later read. Also returned for a
    /// duplicate of an earlier change.
    @Tag(1)
    record Done(GlobalTransaction transaction) implements TransactionReply {}

    /// The transaction does not exist, or has ended and been purged.
    @Tag(2)
    record NotFound() implements TransactionReply {}

    /// The transaction's state does not allow the change. It was not applied, and a retry will not
    /// help.
    @Tag(3)
    record Conflict(GlobalTransaction transaction, String message) implements TransactionReply {}

    /// Reserved: the peer format has it, but no state machine returns it.
    @Tag(4)
    record Rejected(Reason reason, String message) implements TransactionReply {}

    /// Reserved, like [Rejected].
    @Tag(5)
    record Unknown(String message) implements TransactionReply {}

    default Result<GlobalTransaction> toResult() {
        return switch (this) {
            case Done(var transaction) -> new Result.Applied<>(transaction);
            case NotFound _ ->
                    new Result.Rejected<>(Result.Kind.NOT_FOUND, "Transaction not found");
            case Conflict(var transaction, String message) ->
                    new Result.Rejected<>(new TransactionConflict(transaction), message);
            case Rejected(Reason reason, String message) ->
                    new Result.Rejected<>(
                            switch (reason) {
                                case INVALID -> Result.Kind.INVALID;
                                case LIMIT -> Result.Kind.LIMIT;
                                case UNAVAILABLE -> Result.Kind.UNAVAILABLE;
                            },
                            message);
            case Unknown(String message) -> new Result.Unknown<>(message);
        };
    }

    /// The numbers are sent to other nodes.
    enum Reason implements NumberedEnum {
        /// The request is invalid.
        INVALID(1),
        /// Too many transactions are open.
        LIMIT(2),
        /// A retry may succeed: the node is overloaded or stopping, the disk is full, or there is
        /// no leader.
        UNAVAILABLE(3);

        private final int number;

        Reason(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
