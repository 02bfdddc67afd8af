package io.mainstay.transactions.api;

/// What became of a change.
public sealed interface JobOutcome {

    /// Durable, and visible on this node.
    record Done() implements JobOutcome {}

    record NotFound() implements JobOutcome {}

    /// It did not happen.
    ///
    /// @param retryable whether the same wish may succeed later
    /// @param message for people
    record Rejected(boolean retryable, String message) implements JobOutcome {}

    /// It may have happened; the same again does no harm.
    record Unknown(String message) implements JobOutcome {}
}
