package io.mainstay.registry.api;

/// The outcome of a registry change.
public sealed interface ChangeOutcome {

    /// The change is durable, applied, and from now on visible in every view of this node.
    record Done(long revision) implements ChangeOutcome {}

    /// There is no such instance.
    record NotFound() implements ChangeOutcome {}

    /// The change definitely did not happen.
    ///
    /// @param message an error message that gives the rejected value and what is allowed
    record Rejected(Reason reason, String message) implements ChangeOutcome {}

    /// The change may or may not have happened. A retry is safe, because every registry change is
    /// idempotent.
    record Unknown(String message) implements ChangeOutcome {}

    enum Reason {
        /// The request is invalid.
        INVALID,
        /// A newer registration exists.
        STALE,
        /// A limit on instances, services or bytes is reached.
        LIMIT,
        /// The node is overloaded or stopping, there is no leader, or the disk is full. Retry
        /// later.
        UNAVAILABLE
    }
}
