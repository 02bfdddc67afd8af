package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;

/// The outcome of a change to a global transaction.
public sealed interface TransactionOutcome {

    /// The change is durable, applied, and visible to every later read. Also returned for a
    /// duplicate of an earlier change.
    record Done(GlobalTransaction transaction) implements TransactionOutcome {}

    /// The transaction does not exist, or has ended and been purged.
    record NotFound() implements TransactionOutcome {}

    /// The transaction's state does not allow the change. It was not applied, and a retry will not
    /// help.
    record Conflict(GlobalTransaction transaction, String message) implements TransactionOutcome {}

    /// The change was definitely not applied.
    ///
    /// @param message says what was rejected and what is allowed
    record Rejected(Reason reason, String message) implements TransactionOutcome {}

    /// The change may or may not have been applied. Every change is idempotent, so a retry is safe.
    record Unknown(String message) implements TransactionOutcome {}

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
