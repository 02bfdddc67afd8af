package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;

import java.util.function.Consumer;

/// Publishes that follow a transaction of the publisher's own: a message with the header `x-hold` is kept back until another publish, whose header `x-commit` or `x-rollback` has its
/// message id, says what becomes of it. Event loop only.
final class HoldMethods {

    /// Its value is the queue in which the publisher's group is asked if it says nothing.
    private static final String HOLD = "x-hold";

    private static final String COMMIT = "x-commit";
    private static final String ROLLBACK = "x-rollback";

    private final AmqpChannel channel;

    HoldMethods(AmqpChannel channel) {
        this.channel = channel;
    }

    private static boolean has(Content content, String header) {
        return content.read().has(Property.HEADERS) && content.get().get(header) != null;
    }

    /// Whether a publish is one of these, and no plain one.
    boolean concerns(Content content) {
        return has(content, HOLD) || has(content, COMMIT) || has(content, ROLLBACK);
    }

    /// What such a publish asks for.
    interface Request {

        /// @param done whether it is kept, or decided
        void begin(Consumer<Boolean> done);
    }

    /// @param confirming whether the client is told what came of it
    Request read(Content content, boolean confirming) throws AmqpException {
        if (!confirming) {
            // Otherwise the publisher would go on with a message that nobody has.
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "%s, %s and %s need a channel in confirm mode"
                            .formatted(HOLD, COMMIT, ROLLBACK));
        }
        HalfMessageStore held = channel.connection().shared().held();
        if (has(content, HOLD)) {
            HalfMessageStore.PreparedMessage message = held(content);
            return done -> held.prepare(message, done);
        }
        boolean send = has(content, COMMIT);
        String id = String.valueOf(content.get().get(send ? COMMIT : ROLLBACK));
        return done -> held.resolve(id, send, done);
    }

    private HalfMessageStore.PreparedMessage held(Content content) throws AmqpException {
        MessageProperties properties = content.read();
        String id = properties.messageId();
        if (id == null || !id.matches("[\\p{Graph}&&\\p{ASCII}]{1,128}")) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "a message with %s has a message_id of 1 to 128 printable characters without spaces, by which it is committed"
                            .formatted(HOLD));
        }
        if (content.heldBytes() > HalfMessageStore.MAX_BYTES) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "a message with %s has at most %s bytes"
                            .formatted(HOLD, HalfMessageStore.MAX_BYTES));
        }
        // The question goes there by the default exchange.
        channel.connection().rights().exchange(Operation.WRITE, "");
        FieldTable headers = properties.headers();
        if (headers.get("CC") != null || headers.get("BCC") != null) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "a message with %s has no CC and BCC".formatted(HOLD));
        }
        byte[] body = new byte[content.bodyBytes()];
        content.copiedBody().get(body);
        return new HalfMessageStore.PreparedMessage(
                id,
                channel.connection().peer().vhost(),
                channel.connection().peer().user(),
                String.valueOf(headers.get(HOLD)),
                new ComposedMessage(
                        content.exchange(),
                        content.routingKey(),
                        properties.withHeaders(headers.without(HOLD)),
                        body,
                        content.ttlMs(),
                        null));
    }
}
