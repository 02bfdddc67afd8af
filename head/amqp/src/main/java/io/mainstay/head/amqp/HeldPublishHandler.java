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
final class HeldPublishHandler {

    /// Its value is the queue in which the publisher's group is asked if it says nothing.
    private static final String HOLD = "x-hold";

    private static final String COMMIT = "x-commit";
    private static final String ROLLBACK = "x-rollback";

    private final AmqpChannel channel;

    HeldPublishHandler(AmqpChannel channel) {
        this.channel = channel;
    }

    private static boolean hasHeader(AmqpContent content, String header) {
        return content.parsedProperties().has(Property.HEADERS) && content.get().get(header) != null;
    }

    /// Whether a publish is one of these, and no plain one.
    boolean handles(AmqpContent content) {
        return hasHeader(content, HOLD) || hasHeader(content, COMMIT) || hasHeader(content, ROLLBACK);
    }

    /// What such a publish asks for.
    interface Request {

        /// @param done whether it is kept, or decided
        void execute(Consumer<Boolean> done);
    }

    /// @param confirming whether the client is told what came of it
    Request parseRequest(AmqpContent content, boolean confirming) throws AmqpException {
        if (!confirming) {
            // Otherwise the publisher would go on with a message that nobody has.
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "%s, %s and %s require a channel in confirm mode"
                            .formatted(HOLD, COMMIT, ROLLBACK));
        }
        HalfMessageStore heldMessages = channel.connection().shared().heldMessages();
        if (hasHeader(content, HOLD)) {
            HalfMessageStore.PreparedMessage message = toHeldMessage(content);
            return done -> heldMessages.prepare(message, done);
        }
        boolean commit = hasHeader(content, COMMIT);
        String id = String.valueOf(content.get().get(commit ? COMMIT : ROLLBACK));
        return done -> heldMessages.resolve(id, commit, done);
    }

    private HalfMessageStore.PreparedMessage toHeldMessage(AmqpContent content) throws AmqpException {
        MessageProperties properties = content.parsedProperties();
        String id = properties.messageId();
        if (id == null || !id.matches("[\\p{Graph}&&\\p{ASCII}]{1,128}")) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "a message with %s requires a message_id of 1 to 128 printable characters without spaces, which identifies it on commit"
                            .formatted(HOLD));
        }
        if (content.retainedBytes() > HalfMessageStore.MAX_BYTES) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "a message with %s must not exceed %s bytes"
                            .formatted(HOLD, HalfMessageStore.MAX_BYTES));
        }
        // The question goes there by the default exchange.
        channel.connection().authorizer().checkExchange(Operation.WRITE, "");
        FieldTable headers = properties.headers();
        if (headers.get("CC") != null || headers.get("BCC") != null) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "a message with %s must not have a CC or BCC header".formatted(HOLD));
        }
        byte[] body = new byte[content.bodyBytes()];
        content.bodyCopy().get(body);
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
