package io.mainstay.log.api;

/// What became of a [TopicChange].
public sealed interface TopicChangeOutcome {

    /// @param topic after the change, or before it was deleted
    record Done(TopicView topic) implements TopicChangeOutcome {}

    /// @param message for people
    record Rejected(Reason reason, String message) implements TopicChangeOutcome {}

    /// It may have happened or not.
    record Unknown(String message) implements TopicChangeOutcome {}

    enum Reason {
        EXISTS,
        NOT_FOUND,
        BAD_NAME,
        BAD_PARTITIONS,
        BAD_SETTING,
        /// Later, perhaps.
        UNAVAILABLE
    }
}
