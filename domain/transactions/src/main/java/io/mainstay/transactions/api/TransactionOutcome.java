package io.mainstay.transactions.api;

/// What became of a change.
public sealed interface TransactionOutcome {

    /// Durable, applied, and visible in every view of this node from now on. Also the answer to a change that had happened already.
    record Done(GlobalTransaction transaction) implements TransactionOutcome {}

    /// There is no such transaction, or it ended so long ago that it was forgotten.
    record NotFound() implements TransactionOutcome {}

    /// The transaction is in a state that does not allow it. It did not happen, and will not by
    /// trying again.
    ///
    /// @param message a sentence
    record Conflict(GlobalTransaction transaction, String message) implements TransactionOutcome {}

    /// Certainly did not happen.
    ///
    /// @param message a sentence that says what was refused, and what is allowed
    record Rejected(Reason reason, String message) implements TransactionOutcome {}

    /// May or may not have happened. Every change may be tried again: it is idempotent.
    record Unknown(String message) implements TransactionOutcome {}

    enum Reason {
        /// The request itself cannot be taken.
        INVALID,
        /// Too many transactions are under way.
        LIMIT,
        /// Try again: overloaded, no leader, disk full, stopping.
        UNAVAILABLE
    }
}
