package io.mainstay.transactions.api;

/// The outcome of a change to a message topic.
public sealed interface MessageTopicOutcome {

    /// The change is durable, and applies to messages created from now on at any node.
    record Done() implements MessageTopicOutcome {}

    /// The topic or the subscriber does not exist.
    record NotFound() implements MessageTopicOutcome {}

    /// The change was not applied.
    ///
    /// @param retryable whether the same request may succeed later
    record Rejected(boolean retryable, String message) implements MessageTopicOutcome {}

    /// The change may have been applied. A retry is safe.
    record Unknown(String message) implements MessageTopicOutcome {}
}
