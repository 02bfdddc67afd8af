package io.mainstay.transactions.api;

/// What became of a change of a topic.
public sealed interface MessageTopicOutcome {

    /// Durable. Messages that are made from now on go by it, at whichever node.
    record Done() implements MessageTopicOutcome {}

    /// There is no such topic, or it has no such subscriber.
    record NotFound() implements MessageTopicOutcome {}

    /// It did not happen.
    ///
    /// @param retryable whether the same wish may succeed later
    /// @param message for people
    record Rejected(boolean retryable, String message) implements MessageTopicOutcome {}

    /// It may have happened; the same again does no harm.
    record Unknown(String message) implements MessageTopicOutcome {}
}
