package io.mainstay.transactions.topic.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.MessageTopic.Subscriber;

import java.nio.ByteBuffer;

/// A change to a message topic.
///
/// ```
/// 1 subscribe   | topic | address | remark
/// 2 unsubscribe | topic | address
/// 3 delete      | topic
/// ```
public sealed interface MessageTopicCommand {

    /// The [FormatLevel] that introduced these commands.
    int LEVEL = 4;

    record Subscribe(String topic, Subscriber subscriber) implements MessageTopicCommand {}

    record Unsubscribe(String topic, String address) implements MessageTopicCommand {}

    record Delete(String topic) implements MessageTopicCommand {}

    static ByteBuffer encode(MessageTopicCommand command) {
        FieldWriter out = new FieldWriter(256);
        switch (command) {
            case Subscribe(String topic, Subscriber subscriber) ->
                    out.number(1).text(topic).text(subscriber.address()).text(subscriber.remark());
            case Unsubscribe(String topic, String address) ->
                    out.number(2).text(topic).text(address);
            case Delete(String topic) -> out.number(3).text(topic);
        }
        return out.finish();
    }

    /// @throws io.mainstay.kernel.group.NewerFormatException if a later release wrote it
    static MessageTopicCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        FieldReader in = new FieldReader(bytes);
        int kind = (int) in.number();
        return switch (kind) {
            case 1 -> new Subscribe(in.text(), new Subscriber(in.text(), in.text()));
            case 2 -> new Unsubscribe(in.text(), in.text());
            case 3 -> new Delete(in.text());
            default ->
                    throw new Check.InvariantViolation(
                            "Unknown message topic command type " + kind);
        };
    }
}
