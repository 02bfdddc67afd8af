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

/// Handles transactional (half) messages, whose delivery depends on the publisher's own local
/// transaction. A message with the header `x-hold` is held until another publish names its message
/// id in an `x-commit` or `x-rollback` header. Confined to the event loop.
final class HeldPublishHandler {

    /// The header's value names the queue that receives a status check for the publisher's group if
    /// no decision arrives.
    private static final String HOLD = "x-hold";

    private static final String COMMIT = "x-commit";
    private static final String ROLLBACK = "x-rollback";

    private final AmqpChannel channel;

    HeldPublishHandler(AmqpChannel channel) {
        this.channel = channel;
    }

    private static boolean hasHeader(AmqpContent content, String header) {
        return content.parsedProperties().has(Property.HEADERS)
                && content.get().get(header) != null;
    }

    /// Whether the publish is a hold, commit or rollback rather than a plain publish.
    boolean handles(AmqpContent content) {
        return hasHeader(content, HOLD)
                || hasHeader(content, COMMIT)
                || hasHeader(content, ROLLBACK);
    }

    static boolean isHold(AmqpContent content) {
        return hasHeader(content, HOLD);
    }

    /// A hold, commit or rollback to execute.
    interface Request {

        /// @param done receives whether the message or the decision was stored
        void execute(Consumer<Boolean> done);
    }

    /// @param confirming whether the channel is in confirm mode
    Request parseRequest(AmqpContent content, boolean confirming) throws AmqpException {
        if (!confirming) {
            // Without confirms, the publisher could proceed although the message was never stored.
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "%s, %s and %s require a channel in confirm mode"
                            .formatted(HOLD, COMMIT, ROLLBACK));
        }
        HalfMessageStore heldMessages =
                channel.connection()
                        .shared()
                        .heldMessages()
                        .in(channel.connection().user().requireHome());
        if (hasHeader(content, HOLD)) {
            HalfMessageStore.PreparedMessage message = toHeldMessage(content);
            return done -> heldMessages.prepare(message, done);
        }
        boolean commit = hasHeader(content, COMMIT);
        String id = String.valueOf(content.get().get(commit ? COMMIT : ROLLBACK));
        return done -> heldMessages.resolve(id, commit, done);
    }

    private HalfMessageStore.PreparedMessage toHeldMessage(AmqpContent content)
            throws AmqpException {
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
        // The status check is published through the default exchange.
        channel.connection().permissions().checkExchange(Operation.WRITE, "");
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
