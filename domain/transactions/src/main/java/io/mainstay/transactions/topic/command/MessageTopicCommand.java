package io.mainstay.transactions.topic.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.transactions.api.MessageTopic.Subscriber;

/// A change to a message topic.
@Encoded
@Since(MessageTopicCommand.LEVEL)
public sealed interface MessageTopicCommand {

    /// The [FormatLevel] that introduced these commands.
    int LEVEL = 4;

    FieldCodec<MessageTopicCommand> CODEC = FieldCodec.of(MessageTopicCommand.class);

    @Tag(1)
    record Subscribe(String topic, Subscriber subscriber) implements MessageTopicCommand {}

    @Tag(2)
    record Unsubscribe(String topic, String address) implements MessageTopicCommand {}

    @Tag(3)
    record Delete(String topic) implements MessageTopicCommand {}
}
