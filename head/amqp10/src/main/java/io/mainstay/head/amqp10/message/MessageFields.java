package io.mainstay.head.amqp10.message;

import io.mainstay.head.amqp10.wire.Amqp10Exception;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Date;
import java.util.Map;
import java.util.Objects;

/// The fields of a message that filter expressions read.
record MessageFields(
        int priority, Properties properties, Map<Object, @Nullable Object> application) {

    interface Getter {
        @Nullable Object get(MessageFields message);
    }

    /// Returns the getter for a field of the properties section.
    static Getter property(String name) throws Amqp10Exception {
        return switch (name) {
            case "message-id" -> message -> message.properties.getMessageId();
            case "user-id" -> message -> message.properties.getUserId();
            case "to" -> message -> message.properties.getTo();
            case "subject" -> message -> message.properties.getSubject();
            case "reply-to" -> message -> message.properties.getReplyTo();
            case "correlation-id" -> message -> message.properties.getCorrelationId();
            case "content-type" -> message -> message.properties.getContentType();
            case "content-encoding" -> message -> message.properties.getContentEncoding();
            case "absolute-expiry-time" ->
                    message ->
                            message.properties.hasAbsoluteExpiryTime()
                                    ? message.properties.getAbsoluteExpiryTime()
                                    : null;
            case "creation-time" ->
                    message ->
                            message.properties.hasCreationTime()
                                    ? message.properties.getCreationTime()
                                    : null;
            case "group-id" -> message -> message.properties.getGroupId();
            case "group-sequence" ->
                    message ->
                            message.properties.hasGroupSequence()
                                    ? message.properties.getGroupSequence()
                                    : null;
            case "reply-to-group-id" -> message -> message.properties.getReplyToGroupId();
            default ->
                    throw Amqp10Exception.invalidField(
                            "A filter names the unknown property '%s'".formatted(name));
        };
    }

    static Getter applicationProperty(String name) {
        return message -> message.application.get(name);
    }

    /// Returns a value in the type in which filters compare it.
    static @Nullable Object comparable(@Nullable Object value) {
        return switch (value) {
            case Symbol symbol -> symbol.toString();
            case Date time -> time.getTime();
            case Binary bytes -> ByteBuffer.wrap(bytes.asByteArray());
            case Float number -> number.doubleValue();
            case UnsignedLong number when number.longValue() < 0 -> number.bigIntegerValue();
            case Byte _,
                    Short _,
                    Integer _,
                    UnsignedByte _,
                    UnsignedShort _,
                    UnsignedInteger _,
                    UnsignedLong _ ->
                    ((Number) Objects.requireNonNull(value)).longValue();
            case null, default -> value;
        };
    }
}
