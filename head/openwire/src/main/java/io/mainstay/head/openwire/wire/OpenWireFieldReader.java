package io.mainstay.head.openwire.wire;

import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.XaId;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/// Reads the fields of one frame. A string, an array or an object begins with a byte that says
/// whether it is present, and an object goes on with its type code.
final class OpenWireFieldReader {

    /// Ids are kept for as long as their producer or consumer exists.
    private static final int MAX_CONNECTION_ID_LENGTH = 400;

    private final ByteBuf in;

    OpenWireFieldReader(ByteBuf in) {
        this.in = in;
    }

    static <T> T required(@Nullable T value, String name) {
        if (value == null) {
            throw new IllegalArgumentException("the " + name + " is missing");
        }
        return value;
    }

    /// Returns the type of the object that follows, or 0 if it is absent.
    int objectType() {
        return in.readBoolean() ? in.readUnsignedByte() : 0;
    }

    /// Returns whether an object follows, which must then have this type.
    boolean hasObject(int expected) {
        int type = objectType();
        if (type != 0 && type != expected) {
            throw unexpected(type);
        }
        return type != 0;
    }

    void expectObject(int type) {
        if (!hasObject(type)) {
            throw unexpected(0);
        }
    }

    static IllegalArgumentException unexpected(int type) {
        return new IllegalArgumentException("unexpected object type " + type);
    }

    @Nullable String string() {
        return in.readBoolean() ? ModifiedUtf8.readShort(in) : null;
    }

    void skipString() {
        if (in.readBoolean()) {
            in.skipBytes(in.readUnsignedShort());
        }
    }

    byte @Nullable [] bytes() {
        return in.readBoolean() ? OpenWireValues.readBytes(in, in.readInt()) : null;
    }

    String connectionIdValue() {
        String id = required(string(), "connection id");
        if (id.length() > MAX_CONNECTION_ID_LENGTH) {
            throw new IllegalArgumentException(
                    "the connection id is longer than %d characters"
                            .formatted(MAX_CONNECTION_ID_LENGTH));
        }
        return id;
    }

    /// Skips an id that is one string.
    void skipId(int type) {
        if (hasObject(type)) {
            skipString();
        }
    }

    /// Reads the fields of a producer id or a consumer id, which differ in their order.
    OpenWireId idFields(int type) {
        String connection = connectionIdValue();
        long first = in.readLong();
        long second = in.readLong();
        return type == OpenWireTypes.PRODUCER_ID
                ? new OpenWireId(connection, second, first)
                : new OpenWireId(connection, first, second);
    }

    OpenWireId id(int type) {
        expectObject(type);
        return idFields(type);
    }

    /// Skips a producer id or a consumer id.
    void skipNumberedId(int type) {
        if (hasObject(type)) {
            skipString();
            in.skipBytes(2 * Long.BYTES);
        }
    }

    @Nullable OpenWireMessageId messageId() {
        return hasObject(OpenWireTypes.MESSAGE_ID)
                ? new OpenWireMessageId(
                        string(),
                        new OpenWireMessageId.Key(id(OpenWireTypes.PRODUCER_ID), in.readLong()),
                        in.readLong())
                : null;
    }

    @Nullable JmsDestination destination() {
        int type = objectType();
        if (type == 0) {
            return null;
        }
        JmsDestination.Kind kind =
                switch (type) {
                    case OpenWireTypes.QUEUE -> JmsDestination.Kind.QUEUE;
                    case OpenWireTypes.TOPIC -> JmsDestination.Kind.TOPIC;
                    case OpenWireTypes.TEMP_QUEUE -> JmsDestination.Kind.TEMP_QUEUE;
                    case OpenWireTypes.TEMP_TOPIC -> JmsDestination.Kind.TEMP_TOPIC;
                    default -> throw unexpected(type);
                };
        return new JmsDestination(kind, required(string(), "destination name"));
    }

    void skipDestination() {
        if (objectType() != 0) {
            skipString();
        }
    }

    XaId xid() {
        return XaId.of(
                in.readInt(),
                required(bytes(), "global transaction id"),
                Objects.requireNonNullElse(bytes(), new byte[0]));
    }

    long transaction() {
        return transaction(objectType());
    }

    long transaction(int type) {
        return switch (type) {
            case 0 -> OpenWireRequest.NO_TRANSACTION;
            case OpenWireTypes.LOCAL_TRANSACTION_ID -> {
                long number = in.readLong();
                skipId(OpenWireTypes.CONNECTION_ID);
                yield number & Long.MAX_VALUE;
            }
            case OpenWireTypes.XA_TRANSACTION_ID -> OpenWireRequest.transactionOf(xid());
            default -> throw unexpected(type);
        };
    }

    void skipBrokerPath() {
        for (int left = in.readBoolean() ? in.readShort() : 0; left > 0; left--) {
            skipId(OpenWireTypes.BROKER_ID);
        }
    }

    /// Returns the message of an exception. Its class name is skipped.
    @Nullable String exceptionMessage() {
        if (!in.readBoolean()) {
            return null;
        }
        skipString();
        return string();
    }
}
