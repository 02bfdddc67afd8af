package io.mainstay.transactions.api;

/// The outcome of a change to a scheduled job.
public sealed interface JobOutcome {

    /// The change is durable, and visible on this node.
    record Done() implements JobOutcome {}

    record NotFound() implements JobOutcome {}

    /// The change was not applied.
    ///
    /// @param retryable whether the same request may succeed later
    record Rejected(boolean retryable, String message) implements JobOutcome {}

    /// The change may have been applied. A retry is safe.
    record Unknown(String message) implements JobOutcome {}
}
