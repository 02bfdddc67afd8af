package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.message.FieldValue;

import org.jspecify.annotations.Nullable;

/// Normalizes numeric field values so that they compare as in RabbitMQ: by value, regardless of the
/// type that the client chose.
public final class FieldNumbers {

    private FieldNumbers() {}

    /// Returns the value as a `Long`, or `null` if it does not have an integer type.
    public static @Nullable Long integer(@Nullable Object value) {
        return switch (value) {
            case Byte number -> number.longValue();
            case Short number -> number.longValue();
            case Integer number -> number.longValue();
            case Long number -> number;
            case FieldValue.UnsignedByte(int number) -> (long) number;
            case FieldValue.UnsignedShort(int number) -> (long) number;
            case FieldValue.UnsignedInt(long number) -> number;
            case null, default -> null;
        };
    }

    /// Normalizes a value for `equals`: integers become `Long`, floats become `Double`, and a
    /// timestamp becomes its seconds.
    public static Object comparable(Object value) {
        Long integer = integer(value);
        if (integer != null) {
            return integer;
        }
        return switch (value) {
            case FieldValue.Timestamp(long seconds) -> seconds;
            case Float number -> number.doubleValue();
            default -> value;
        };
    }
}
