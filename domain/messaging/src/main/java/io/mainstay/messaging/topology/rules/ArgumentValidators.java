package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTypeNames;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Validators for argument values. Each returns the error in RabbitMQ's format, or `null` if the
/// value is valid.
final class ArgumentValidators {

    private static final long MAX_EXPIRY_MS = 315_360_000_000L;
    private static final int MAX_PRIORITY = 255;

    private ArgumentValidators() {}

    static @Nullable String acceptAny(Object value, FieldTable arguments) {
        return null;
    }

    static String unsupported(Object value, FieldTable arguments) {
        return "\"not supported by Mainstay\"";
    }

    static @Nullable String integer(Object value, FieldTable arguments) {
        return FieldNumbers.integer(value) == null
                ? "\"expected integer, got " + FieldTypeNames.name(value) + "\""
                : null;
    }

    static @Nullable String notNegative(Object value, FieldTable arguments) {
        Long number = FieldNumbers.integer(value);
        return number != null && number < 0
                ? "{value_negative," + number + "}"
                : integer(value, arguments);
    }

    static @Nullable String positive(Object value, FieldTable arguments) {
        Long number = FieldNumbers.integer(value);
        return number != null && number == 0 ? "{value_zero,0}" : notNegative(value, arguments);
    }

    static @Nullable String ttl(Object value, FieldTable arguments) {
        Long number = FieldNumbers.integer(value);
        return number != null && number > MAX_EXPIRY_MS
                ? "{value_too_large," + number + "}"
                : notNegative(value, arguments);
    }

    static @Nullable String expiry(Object value, FieldTable arguments) {
        String error = positive(value, arguments);
        return error == null ? ttl(value, arguments) : error;
    }

    static @Nullable String priority(Object value, FieldTable arguments) {
        Long number = FieldNumbers.integer(value);
        return number != null && number > MAX_PRIORITY
                ? "{max_value_exceeded," + number + "}"
                : notNegative(value, arguments);
    }

    static @Nullable String mode(Object value, FieldTable arguments) {
        if (!(value instanceof String text)) {
            return unacceptableType(value);
        }
        return text.equals("lazy") || text.equals("default")
                ? null
                : "\"unsupported queue mode '" + text + "'\"";
    }

    static @Nullable String version(Object value, FieldTable arguments) {
        Long number = FieldNumbers.integer(value);
        return number != null && number != 1 && number != 2 && number >= 0
                ? "\"unsupported queue version '" + number + "'\""
                : notNegative(value, arguments);
    }

    static @Nullable String bool(Object value, FieldTable arguments) {
        return value instanceof Boolean ? null : unacceptableType(value);
    }

    static @Nullable String string(Object value, FieldTable arguments) {
        return value instanceof String ? null : unacceptableType(value);
    }

    static @Nullable String deadLetterRoutingKey(Object value, FieldTable arguments) {
        if (!(value instanceof String)) {
            return unacceptableType(value);
        }
        return arguments.get("x-dead-letter-exchange") == null
                ? "routing_key_but_no_dlx_defined"
                : null;
    }

    static @Nullable String maxAge(Object value, FieldTable arguments) {
        if (!(value instanceof String text)) {
            return unacceptableType(value);
        }
        return MaxAgeParser.parseMs(text) == null ? "invalid_max_age" : null;
    }

    static QueueArgument.Validator oneOf(String errorIfUnknown, String... allowed) {
        List<String> all = List.of(allowed);
        return (value, arguments) -> {
            if (!(value instanceof String text)) {
                return unacceptableType(value);
            }
            return all.contains(text) ? null : errorIfUnknown;
        };
    }

    private static String unacceptableType(Object value) {
        return "{unacceptable_type," + FieldTypeNames.name(value) + "}";
    }
}
