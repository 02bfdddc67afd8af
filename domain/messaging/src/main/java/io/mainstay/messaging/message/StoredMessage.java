package io.mainstay.messaging.message;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// A message in the storage format of queues.
///
/// ```
/// +----------------+----------+------------------+-----+---------------------+------------+------
/// | exchangeLength | exchange | routingKeyLength | key | propertiesBytes (4) | properties | body
/// +----------------+----------+------------------+-----+---------------------+------------+------
/// ```
/// Name lengths are one byte, as in AMQP. `properties` holds AMQP's property flags and values in
/// the format of [MessageProperties#stored]. Immutable; slices share the bytes.
@CodedBy(StoredMessage.class)
public final class StoredMessage {

    private final ByteBuffer bytes;
    private final int keyPosition;
    private final int propertiesPosition;

    /// @param bytes the whole message from position to limit; not copied
    public StoredMessage(ByteBuffer bytes) {
        this.bytes = bytes.slice();
        this.keyPosition = 1 + (this.bytes.get(0) & 0xff);
        this.propertiesPosition = keyPosition + 1 + (this.bytes.get(keyPosition) & 0xff);
    }

    /// Returns the encoded size of a message.
    public static int bytes(
            byte[] exchange, byte[] routingKey, int propertiesBytes, int bodyBytes) {
        return 1
                + exchange.length
                + 1
                + routingKey.length
                + Integer.BYTES
                + propertiesBytes
                + bodyBytes;
    }

    /// Writes everything that precedes the body.
    public static void writePrefix(
            ByteBuffer target, byte[] exchange, byte[] routingKey, ByteBuffer properties) {
        target.put((byte) exchange.length).put(exchange);
        target.put((byte) routingKey.length).put(routingKey);
        target.putInt(properties.remaining()).put(properties.duplicate());
    }

    /// The whole message.
    public ByteBuffer bytes() {
        return bytes.duplicate();
    }

    public String exchange() {
        return readString(1, keyPosition - 1);
    }

    public String routingKey() {
        return readString(keyPosition + 1, propertiesPosition - keyPosition - 1);
    }

    /// The exchange as an AMQP short string, with its length prefix.
    public ByteBuffer exchangeBytes() {
        return bytes.slice(0, keyPosition);
    }

    /// The routing key as an AMQP short string, with its length prefix.
    public ByteBuffer routingKeyBytes() {
        return bytes.slice(keyPosition, propertiesPosition - keyPosition);
    }

    /// The properties that clients may see, without BCC.
    public ByteBuffer properties() {
        return MessageProperties.stripBcc(storedProperties());
    }

    /// The properties in the format of [MessageProperties#stored].
    public ByteBuffer storedProperties() {
        return bytes.slice(propertiesPosition + Integer.BYTES, bytes.getInt(propertiesPosition));
    }

    public int bodyBytes() {
        return bytes.limit() - bodyPosition();
    }

    public ByteBuffer body() {
        int position = bodyPosition();
        return bytes.slice(position, bytes.limit() - position);
    }

    private int bodyPosition() {
        return propertiesPosition + Integer.BYTES + bytes.getInt(propertiesPosition);
    }

    private String readString(int position, int length) {
        return StandardCharsets.UTF_8.decode(bytes.slice(position, length)).toString();
    }

    /// Decodes [#properties], which were validated when the message was published.
    public MessageProperties decodeProperties() {
        try {
            return MessageProperties.of(properties());
        } catch (FieldTableException cause) {
            throw new IllegalStateException(
                    "Cannot decode the properties of a stored message", cause);
        }
    }

    /// Returns a copy in which these headers are added or replaced.
    public StoredMessage withAddedHeaders(FieldTable added) {
        try {
            MessageProperties old = MessageProperties.ofStored(storedProperties());
            ByteBuffer properties = old.withHeaders(old.headers().withAll(added)).stored();
            ByteBuffer copy =
                    ByteBuffer.allocate(
                            propertiesPosition
                                    + Integer.BYTES
                                    + properties.remaining()
                                    + bodyBytes());
            copy.put(bytes.slice(0, propertiesPosition)).putInt(properties.remaining());
            return new StoredMessage(copy.put(properties.duplicate()).put(body()).flip());
        } catch (FieldTableException cause) {
            throw new IllegalStateException(
                    "Cannot decode the properties of a stored message", cause);
        }
    }

    public static void write(FieldWriter out, StoredMessage message) {
        out.slice(message.bytes());
    }

    /// Returns a message that shares its bytes with the input.
    public static StoredMessage read(FieldReader in) {
        return new StoredMessage(in.slice());
    }
}
