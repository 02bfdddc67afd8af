package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTypeNames;
import io.mainstay.messaging.message.FieldValue;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/// Values of field tables in the words of RabbitMQ's errors, which clients and their tests read.
final class FieldValueFormatter {

    private FieldValueFormatter() {}

    /// A value by itself, text without quotes.
    static String format(Object value) {
        Object normalized = FieldNumbers.comparable(value);
        return switch (normalized) {
            case FieldValue.Bytes(byte[] bytes) -> new String(bytes, StandardCharsets.UTF_8);
            case FieldTable table -> table.values().toString();
            case FieldValue.Void nothing -> "undefined";
            default -> String.valueOf(normalized);
        };
    }

    /// A value as a term, text with quotes.
    static String formatAsTerm(Object value) {
        return switch (value) {
            case String text -> "<<\"" + text + "\">>";
            case List<?> list ->
                    list.stream().map(FieldValueFormatter::formatAsTerm).collect(Collectors.joining(",", "[", "]"));
            default -> format(value);
        };
    }

    /// How an argument is quoted when one side has it and the other has not.
    static String describe(@Nullable Object value) {
        return value == null
                ? "none"
                : "the value '%s' of type '%s'".formatted(format(value), FieldTypeNames.name(value));
    }
}
