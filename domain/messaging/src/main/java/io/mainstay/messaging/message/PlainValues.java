package io.mainstay.messaging.message;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Converts field tables to the maps, lists, strings and numbers that JSON can represent. Bytes
/// become base64.
public final class PlainValues {

    private PlainValues() {}

    /// @param voidValue replaces a void field
    public static Map<String, @Nullable Object> of(FieldTable table, @Nullable String voidValue) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        table.values().forEach((name, value) -> fields.put(name, convert(value, voidValue)));
        return fields;
    }

    private static @Nullable Object convert(Object value, @Nullable String voidValue) {
        return switch (value) {
            case FieldTable table -> of(table, voidValue);
            case List<?> list -> {
                List<@Nullable Object> items = new ArrayList<>();
                for (Object item : list) {
                    items.add(convert(item, voidValue));
                }
                yield items;
            }
            case FieldValue.UnsignedByte(int number) -> number;
            case FieldValue.UnsignedShort(int number) -> number;
            case FieldValue.UnsignedInt(long number) -> number;
            case FieldValue.Timestamp(long seconds) -> seconds;
            case FieldValue.Bytes(byte[] bytes) -> Base64.getEncoder().encodeToString(bytes);
            case FieldValue.Void nothing -> voidValue;
            default -> value;
        };
    }
}
