package io.mainstay.messaging.message;

import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// The AMQP basic properties of a message, decoded lazily from their encoded bytes.
///
/// ```
/// +-----------+-------------------------------------------------------
/// | flags (2) | values of the properties whose flag is set, in order
/// +-----------+-------------------------------------------------------
/// ```
/// Immutable. The bytes are validated once, on creation, and are shared with the caller. The first
/// read of the headers is not synchronized, but decoding them twice gives equal tables.
public final class MessageProperties {

    /// The properties of a message that has none.
    public static final MessageProperties NONE =
            new MessageProperties(ByteBuffer.allocate(2).asReadOnlyBuffer(), emptyStarts());

    private final ByteBuffer bytes;

    /// The start position of each property, by [Property#ordinal()], followed by the end position.
    private final int[] starts;

    private @Nullable FieldTable headers;

    /// An internal flag that no client can set. It marks headers with a BCC, which is stored with
    /// the message but never delivered.
    private static final int BCC_FLAG = 0b10;

    private static final String BCC = "BCC";

    private MessageProperties(ByteBuffer bytes, int[] starts) {
        this.bytes = bytes;
        this.starts = starts;
    }

    /// @param bytes flags and values from position to limit; not copied
    /// @throws FieldTableException if the properties are malformed or are followed by extra bytes
    public static MessageProperties of(ByteBuffer bytes) throws FieldTableException {
        ByteBuffer slice = bytes.slice();
        ByteBuffer source = slice.duplicate();
        FieldTableCodec.requireBytes(source, 2, "the property flags field");
        int flags = source.getShort() & 0xffff;
        if ((flags & 0b11) != 0) {
            throw new FieldTableException("unknown property flags: 0x%04x".formatted(flags));
        }
        Property[] all = Property.VALUES;
        int[] starts = new int[all.length + 1];
        for (Property property : all) {
            starts[property.ordinal()] = source.position();
            if ((flags & property.flag()) != 0) {
                skip(source, property);
            }
        }
        starts[all.length] = source.position();
        if (source.hasRemaining()) {
            throw new FieldTableException(
                    source.remaining() + " unexpected bytes after the properties");
        }
        return new MessageProperties(slice, starts);
    }

    /// Joins values that are validly encoded.
    ///
    /// @param headers the table that is among the values, which saves decoding it
    static MessageProperties ofEncoded(Map<Property, byte[]> values, FieldTable headers) {
        int size = Short.BYTES;
        for (byte[] value : values.values()) {
            size += value.length;
        }
        ByteBuffer bytes = ByteBuffer.allocate(size).position(Short.BYTES);
        int[] starts = new int[Property.VALUES.length + 1];
        int flags = 0;
        for (Property property : Property.VALUES) {
            starts[property.number()] = bytes.position();
            byte[] value = values.get(property);
            if (value != null) {
                flags |= property.flag();
                bytes.put(value);
            }
        }
        starts[Property.VALUES.length] = size;
        MessageProperties joined =
                new MessageProperties(bytes.putShort(0, (short) flags).flip(), starts);
        joined.headers = headers;
        return joined;
    }

    /// Parses properties in the format of [#stored], including BCC.
    ///
    /// @throws FieldTableException in the same cases as [#of]
    public static MessageProperties ofStored(ByteBuffer bytes) throws FieldTableException {
        if (!hasBccFlag(bytes)) {
            return of(bytes);
        }
        ByteBuffer unflagged = ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        return of(unflagged.putShort(0, (short) (unflagged.getShort(0) & ~BCC_FLAG)));
    }

    private static boolean hasBccFlag(ByteBuffer bytes) {
        return bytes.remaining() >= 2 && (bytes.getShort(bytes.position()) & BCC_FLAG) != 0;
    }

    /// Converts properties in the format of [#stored] to those that clients may see. Usually
    /// returns the same bytes.
    static ByteBuffer stripBcc(ByteBuffer bytes) {
        if (!hasBccFlag(bytes)) {
            return bytes;
        }
        try {
            return ofStored(bytes).withoutBcc().bytes();
        } catch (FieldTableException e) {
            throw new IllegalStateException(
                    "Cannot decode message properties that were already validated", e);
        }
    }

    private static int[] emptyStarts() {
        int[] starts = new int[Property.VALUES.length + 1];
        Arrays.fill(starts, 2);
        return starts;
    }

    private static void skip(ByteBuffer source, Property property) throws FieldTableException {
        switch (property.encoding()) {
            case TEXT -> {
                FieldTableCodec.requireBytes(source, 1, "the length of a short string");
                int length = source.get() & 0xff;
                FieldTableCodec.requireBytes(source, length, property.apiName());
                source.position(source.position() + length);
            }
            case TABLE -> FieldTableCodec.validate(source);
            case OCTET -> {
                FieldTableCodec.requireBytes(source, 1, property.apiName());
                source.get();
            }
            case TIME -> {
                FieldTableCodec.requireBytes(source, 8, property.apiName());
                source.getLong();
            }
        }
    }

    /// Returns the encoded flags and values, at position 0.
    public ByteBuffer bytes() {
        return bytes.slice();
    }

    /// Returns the bytes that a queue stores. BCC is kept and flagged, because a dead-lettered or
    /// delayed message is later routed by it again.
    public ByteBuffer stored() {
        if (!has(Property.HEADERS) || !(headers().get(BCC) instanceof List)) {
            return bytes();
        }
        ByteBuffer flagged = ByteBuffer.allocate(bytes.limit()).put(bytes.slice()).flip();
        return flagged.putShort(0, (short) (flagged.getShort(0) | BCC_FLAG));
    }

    public MessageProperties withoutBcc() {
        return headers().get(BCC) instanceof List ? withHeaders(headers().without(BCC)) : this;
    }

    public boolean has(Property property) {
        return (bytes.getShort(0) & property.flag()) != 0;
    }

    /// Returns a string property, or `null` if it is absent.
    public @Nullable String text(Property property) {
        if (!has(property) || property.encoding() != Property.Encoding.TEXT) {
            return null;
        }
        int start = starts[property.ordinal()];
        byte[] text = new byte[bytes.get(start) & 0xff];
        bytes.get(start + 1, text);
        return new String(text, StandardCharsets.UTF_8);
    }

    public @Nullable String contentType() {
        return text(Property.CONTENT_TYPE);
    }

    public @Nullable String contentEncoding() {
        return text(Property.CONTENT_ENCODING);
    }

    /// Returns the headers, or an empty table if there are none. [#has] distinguishes an empty
    /// table from an absent one.
    public FieldTable headers() {
        if (headers == null) {
            headers = has(Property.HEADERS) ? readHeaders() : FieldTable.EMPTY;
        }
        return headers;
    }

    private FieldTable readHeaders() {
        try {
            return FieldTableCodec.decode(bytes.duplicate().position(start(Property.HEADERS)));
        } catch (FieldTableException malformed) {
            throw new IllegalStateException(
                    "Cannot decode message headers that were already validated", malformed);
        }
    }

    /// 0 if it is absent; 2 means persistent.
    public int deliveryMode() {
        return octet(Property.DELIVERY_MODE);
    }

    public boolean persistent() {
        return deliveryMode() == 2;
    }

    /// 0 to 255, 0 if it is absent.
    public int priority() {
        return octet(Property.PRIORITY);
    }

    public @Nullable String correlationId() {
        return text(Property.CORRELATION_ID);
    }

    public @Nullable String replyTo() {
        return text(Property.REPLY_TO);
    }

    public @Nullable String expiration() {
        return text(Property.EXPIRATION);
    }

    public @Nullable String messageId() {
        return text(Property.MESSAGE_ID);
    }

    /// Unix time in seconds, -1 if it is absent.
    public long timestamp() {
        return has(Property.TIMESTAMP) ? bytes.getLong(start(Property.TIMESTAMP)) : -1;
    }

    public @Nullable String type() {
        return text(Property.TYPE);
    }

    public @Nullable String userId() {
        return text(Property.USER_ID);
    }

    public @Nullable String appId() {
        return text(Property.APP_ID);
    }

    public @Nullable String clusterId() {
        return text(Property.CLUSTER_ID);
    }

    /// Returns a copy with these headers, whether or not it had any.
    public MessageProperties withHeaders(FieldTable table) {
        return replaced(Property.HEADERS, FieldTableCodec.encode(table));
    }

    /// Returns a copy with one header added or replaced. The other headers are copied without
    /// decoding, unless one of them might have the same name.
    public MessageProperties withHeader(String name, long value) {
        byte[] key = FieldTableCodec.shortStringBytes(name);
        int from = start(Property.HEADERS) + Integer.BYTES;
        int existingBytes = has(Property.HEADERS) ? bytes.getInt(from - Integer.BYTES) : 0;
        if (containsBytes(key, from, from + existingBytes)) {
            return withHeaders(headers().with(name, value));
        }
        int length = existingBytes + 1 + key.length + 1 + Long.BYTES;
        ByteBuffer table = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
        if (existingBytes > 0) {
            table.put(bytes.slice(from, existingBytes));
        }
        table.put((byte) key.length).put(key).put((byte) 'l').putLong(value);
        return replaced(Property.HEADERS, table.array());
    }

    /// Whether `pattern` occurs between the positions `from` and `to`.
    private boolean containsBytes(byte[] pattern, int from, int to) {
        for (int at = from; at <= to - pattern.length; at++) {
            int matched = 0;
            while (matched < pattern.length && bytes.get(at + matched) == pattern[matched]) {
                matched++;
            }
            if (matched == pattern.length) {
                return true;
            }
        }
        return false;
    }

    public MessageProperties withoutExpiration() {
        return without(Property.EXPIRATION);
    }

    public MessageProperties without(Property property) {
        return has(property) ? replaced(property, null) : this;
    }

    /// Returns a copy with a string property set.
    public MessageProperties withText(Property property, String text) {
        byte[] encoded = FieldTableCodec.shortStringBytes(text);
        return replaced(
                property,
                ByteBuffer.allocate(1 + encoded.length)
                        .put((byte) encoded.length)
                        .put(encoded)
                        .array());
    }

    public MessageProperties withDeliveryMode(int mode) {
        return replaced(Property.DELIVERY_MODE, new byte[] {(byte) mode});
    }

    public MessageProperties withPriority(int priority) {
        return replaced(Property.PRIORITY, new byte[] {(byte) priority});
    }

    /// @param seconds Unix time
    public MessageProperties withTimestamp(long seconds) {
        return replaced(Property.TIMESTAMP, ByteBuffer.allocate(8).putLong(seconds).array());
    }

    private MessageProperties replaced(Property property, byte @Nullable [] value) {
        int from = start(property);
        int to = starts[property.ordinal() + 1];
        int flags = bytes.getShort(0) & 0xffff & ~property.flag();
        byte[] replacement = value == null ? new byte[0] : value;
        ByteBuffer next = ByteBuffer.allocate(bytes.limit() - (to - from) + replacement.length);
        next.putShort((short) (value == null ? flags : flags | property.flag()));
        next.put(bytes.slice(2, from - 2))
                .put(replacement)
                .put(bytes.slice(to, bytes.limit() - to));
        int[] newStarts = starts.clone();
        for (int i = property.ordinal() + 1; i < newStarts.length; i++) {
            newStarts[i] += replacement.length - (to - from);
        }
        return new MessageProperties(next.flip(), newStarts);
    }

    private int start(Property property) {
        return starts[property.ordinal()];
    }

    private int octet(Property property) {
        return has(property) ? bytes.get(start(property)) & 0xff : 0;
    }

    /// The properties in the order of their flags.
    public enum Property implements NumberedEnum {
        CONTENT_TYPE(0, "content_type", Encoding.TEXT),
        CONTENT_ENCODING(1, "content_encoding", Encoding.TEXT),
        HEADERS(2, "headers", Encoding.TABLE),
        DELIVERY_MODE(3, "delivery_mode", Encoding.OCTET),
        PRIORITY(4, "priority", Encoding.OCTET),
        CORRELATION_ID(5, "correlation_id", Encoding.TEXT),
        REPLY_TO(6, "reply_to", Encoding.TEXT),
        EXPIRATION(7, "expiration", Encoding.TEXT),
        MESSAGE_ID(8, "message_id", Encoding.TEXT),
        TIMESTAMP(9, "timestamp", Encoding.TIME),
        TYPE(10, "type", Encoding.TEXT),
        USER_ID(11, "user_id", Encoding.TEXT),
        APP_ID(12, "app_id", Encoding.TEXT),
        CLUSTER_ID(13, "cluster_id", Encoding.TEXT);

        static final Property[] VALUES = values();

        private final int number;
        private final String apiName;
        private final Encoding encoding;

        Property(int number, String apiName, Encoding encoding) {
            this.number = number;
            this.apiName = apiName;
            this.encoding = encoding;
        }

        @Override
        public int number() {
            return number;
        }

        /// The property's name in RabbitMQ's management API.
        public String apiName() {
            return apiName;
        }

        public Encoding encoding() {
            return encoding;
        }

        int flag() {
            return 0x8000 >> number;
        }

        /// The wire encoding of a property.
        public enum Encoding {
            TEXT,
            TABLE,
            OCTET,
            TIME
        }
    }
}
