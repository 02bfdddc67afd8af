package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Tag;

/// The outcome of a change to a message topic.
@Encoded
public sealed interface MessageTopicOutcome {

    FieldCodec<MessageTopicOutcome> CODEC = FieldCodec.of(MessageTopicOutcome.class);

    /// The change is durable, and applies to messages created from now on at any node.
    @Tag(1)
    record Done() implements MessageTopicOutcome {}

    /// The topic or the subscriber does not exist.
    @Tag(2)
    record NotFound() implements MessageTopicOutcome {}

    /// The change was not applied.
    ///
    /// @param retryable whether the same request may succeed later
    @Tag(3)
    record Rejected(boolean retryable, String message) implements MessageTopicOutcome {}

    /// The change may have been applied. A retry is safe.
    @Tag(4)
    record Unknown(String message) implements MessageTopicOutcome {}
}
