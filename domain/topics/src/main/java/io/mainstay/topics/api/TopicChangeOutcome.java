package io.mainstay.topics.api;

/// The outcome of a [TopicChange].
public sealed interface TopicChangeOutcome {

    /// @param topic the topic after the change, or before its deletion
    record Done(TopicView topic) implements TopicChangeOutcome {}

    /// @param message a human-readable reason
    record Rejected(Reason reason, String message) implements TopicChangeOutcome {}

    /// The change may or may not have been applied.
    record Unknown(String message) implements TopicChangeOutcome {}

    enum Reason {
        EXISTS,
        NOT_FOUND,
        BAD_NAME,
        BAD_PARTITIONS,
        BAD_SETTING,
        BAD_REPLICATION_FACTOR,
        BAD_ASSIGNMENT,
        /// A later retry may succeed.
        UNAVAILABLE,
        /// The namespace has reached its quota of topics or partitions.
        QUOTA_EXCEEDED
    }
}
