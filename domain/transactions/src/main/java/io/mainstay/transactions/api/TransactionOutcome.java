package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Tag;

/// The outcome of a change to a global transaction.
@Encoded
public sealed interface TransactionOutcome {

    FieldCodec<TransactionOutcome> CODEC = FieldCodec.of(TransactionOutcome.class);

    /// The change is durable, applied, and visible to every later read. Also returned for a
    /// duplicate of an earlier change.
    @Tag(1)
    record Done(GlobalTransaction transaction) implements TransactionOutcome {}

    /// The transaction does not exist, or has ended and been purged.
    @Tag(2)
    record NotFound() implements TransactionOutcome {}

    /// The transaction's state does not allow the change. It was not applied, and a retry will not
    /// help.
    @Tag(3)
    record Conflict(GlobalTransaction transaction, String message) implements TransactionOutcome {}

    /// The change was definitely not applied.
    ///
    /// @param message says what was rejected and what is allowed
    @Tag(4)
    record Rejected(Reason reason, String message) implements TransactionOutcome {}

    /// The change may or may not have been applied. Every change is idempotent, so a retry is safe.
    @Tag(5)
    record Unknown(String message) implements TransactionOutcome {}

    default Result<GlobalTransaction> toResult() {
        return switch (this) {
            case Done(var transaction) -> new Result.Applied<>(transaction);
            case NotFound _ ->
                    new Result.Rejected<>(Result.Kind.NOT_FOUND, "Transaction not found");
            case Conflict(var _, String message) ->
                    new Result.Rejected<>(Result.Kind.CONFLICT, message);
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
