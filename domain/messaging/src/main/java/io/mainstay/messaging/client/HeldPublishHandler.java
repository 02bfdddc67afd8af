package io.mainstay.messaging.client;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/// Handles transactional (half) messages, whose delivery depends on the publisher's own local
/// transaction. A message with the header `x-hold` is held until another publish names its message
/// id in an `x-commit` or `x-rollback` header. Confined to the event loop.
public final class HeldPublishHandler<E extends Exception> {

    /// The header's value names the queue that receives a status check for the publisher's group if
    /// no decision arrives.
    private static final String HOLD = "x-hold";

    private static final String COMMIT = "x-commit";
    private static final String ROLLBACK = "x-rollback";

    private final MessagingClient<E> client;
    private final ClientErrors<E> errors;

    public HeldPublishHandler(MessagingClient<E> client) {
        this.client = client;
        this.errors = client.errors();
    }

    private static boolean hasHeader(MessageProperties properties, String header) {
        return properties.has(Property.HEADERS) && properties.headers().get(header) != null;
    }

    /// Whether the publish is a hold, commit or rollback rather than a plain publish.
    public static boolean handles(MessageProperties properties) {
        return hasHeader(properties, HOLD)
                || hasHeader(properties, COMMIT)
                || hasHeader(properties, ROLLBACK);
    }

    public static boolean isHold(MessageProperties properties) {
        return hasHeader(properties, HOLD);
    }

    /// A hold, commit or rollback to execute.
    public interface Request {

        /// @param done receives whether the message or the decision was stored
        void execute(Consumer<Boolean> done);
    }

    /// @param confirming whether the channel is in confirm mode
    public Request parseRequest(
            OutgoingMessage content, MessageProperties properties, boolean confirming) throws E {
        if (!confirming) {
            // Without confirms, the publisher could proceed although the message was never stored.
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "%s, %s and %s require a channel in confirm mode"
                            .formatted(HOLD, COMMIT, ROLLBACK));
        }
        HalfMessageStore heldMessages = client.services().heldMessages().in(client.requireHome());
        if (hasHeader(properties, HOLD)) {
            HalfMessageStore.PreparedMessage message = toHeldMessage(content, properties);
            return done -> heldMessages.prepare(message, done);
        }
        boolean commit = hasHeader(properties, COMMIT);
        String id = String.valueOf(properties.headers().get(commit ? COMMIT : ROLLBACK));
        HalfMessageStore.MessageKey key = keyOf(id);
        return done -> heldMessages.resolve(key, commit, done);
    }

    private HalfMessageStore.MessageKey keyOf(String id) {
        return new HalfMessageStore.MessageKey(
                client.identity().vhost(), client.identity().user().name(), id);
    }

    private HalfMessageStore.PreparedMessage toHeldMessage(
            OutgoingMessage content, MessageProperties properties) throws E {

        String id = properties.messageId();
        if (id == null || !id.matches("[\\p{Graph}&&\\p{ASCII}]{1,128}")) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "a message with %s requires a message_id of 1 to 128 printable characters without spaces, which identifies it on commit"
                            .formatted(HOLD));
        }
        if (properties.bytes().remaining() + content.bodyBytes() > HalfMessageStore.MAX_BYTES) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "a message with %s must not exceed %s bytes"
                            .formatted(HOLD, HalfMessageStore.MAX_BYTES));
        }
        // The status check is published through the default exchange.
        client.permissions().checkExchange(Operation.WRITE, "");
        FieldTable headers = properties.headers();
        if (headers.get("CC") instanceof List || headers.get("BCC") instanceof List) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "a message with %s must not have a CC or BCC header".formatted(HOLD));
        }
        byte[] body = new byte[content.bodyBytes()];
        content.copyBody(ByteBuffer.wrap(body));
        return new HalfMessageStore.PreparedMessage(
                keyOf(id),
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
