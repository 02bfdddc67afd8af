package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTypeNames;
import io.mainstay.messaging.message.FieldValue;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/// Formats field values as RabbitMQ's error messages do. Clients and their tests depend on this
/// format.
final class FieldValueFormatter {

    private FieldValueFormatter() {}

    /// Formats a plain value; strings are not quoted.
    static String format(Object value) {
        Object normalized = FieldNumbers.comparable(value);
        return switch (normalized) {
            case FieldValue.Bytes(byte[] bytes) -> new String(bytes, StandardCharsets.UTF_8);
            case FieldTable table -> table.values().toString();
            case FieldValue.Void nothing -> "undefined";
            default -> String.valueOf(normalized);
        };
    }

    /// Formats a value as an Erlang term; strings are quoted.
    static String formatAsTerm(Object value) {
        return switch (value) {
            case String text -> "<<\"" + text + "\">>";
            case List<?> list ->
                    list.stream()
                            .map(FieldValueFormatter::formatAsTerm)
                            .collect(Collectors.joining(",", "[", "]"));
            default -> format(value);
        };
    }

    /// Describes an argument that only one side of a comparison has.
    static String describe(@Nullable Object value) {
        return value == null
                ? "none"
                : "the value '%s' of type '%s'"
                        .formatted(format(value), FieldTypeNames.name(value));
    }
}
