package io.mainstay.head.amqp10.message;

import io.mainstay.common.NumberedEnum;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.message.BodyType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/// The body sections that a stored body stands for.
enum BodyEncoding implements NumberedEnum {
    /// One or more `data` sections.
    DATA(0, null),
    /// An `amqp-value` with a string.
    STRING(1, BodyType.TEXT.contentType()),
    /// An `amqp-value` with a binary.
    BINARY(2, null),
    /// An `amqp-value` with a null.
    NULL(3, BodyType.EMPTY.contentType()),
    ABSENT(4, BodyType.EMPTY.contentType()),
    /// The `amqp-value` of a JMS map message.
    MAP(5, BodyType.MAP.contentType()),
    /// The `amqp-sequence` of a JMS stream message.
    STREAM(6, BodyType.STREAM.contentType()),
    /// Any other sections, stored as they were sent.
    SECTIONS(7, "message/vnd.rabbitmq.amqp");

    private static final List<BodyEncoding> ALL = List.of(values());

    private final int number;
    private final @Nullable String contentType;

    BodyEncoding(int number, @Nullable String contentType) {
        this.number = number;
        this.contentType = contentType;
    }

    @Override
    public int number() {
        return number;
    }

    static BodyEncoding of(int number) throws Amqp10Exception {
        for (BodyEncoding encoding : ALL) {
            if (encoding.number == number) {
                return encoding;
            }
        }
        throw Amqp10Exception.malformed("Unknown body encoding " + number);
    }

    /// Returns the encoding for a message of another protocol.
    static BodyEncoding ofContentType(@Nullable String stored) {
        for (BodyEncoding encoding : List.of(NULL, MAP, STREAM)) {
            if (Objects.equals(encoding.contentType, stored)) {
                return encoding;
            }
        }
        return DATA;
    }

    /// Returns the content type to store for a message that declares the given one.
    @Nullable String storedContentType(@Nullable String declared) {
        return declared == null || this == MAP || this == STREAM || this == SECTIONS
                ? contentType
                : declared;
    }
}
