package io.mainstay.head.amqp10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.FieldValue;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Converts between protonj2's values and those of a [FieldTable].
public final class FieldValues {

    private FieldValues() {}

    /// Whether the text fits into a name or a string property of the stored format.
    static boolean isShort(String text) {
        return text.length() <= FieldTableCodec.MAX_SHORT_STRING_BYTES / 3
                || text.getBytes(UTF_8).length <= FieldTableCodec.MAX_SHORT_STRING_BYTES;
    }

    /// Returns the text of a string or symbol, and otherwise `null`.
    static @Nullable String text(@Nullable Object value) {
        return value instanceof String || value instanceof Symbol ? value.toString() : null;
    }

    /// Returns `null` if a field table has no type for the value or for one of its elements.
    public static @Nullable Object toField(@Nullable Object value) {
        return switch (value) {
            case null -> FieldValue.Void.VOID;
            case String _, Boolean _, Byte _, Short _, Integer _, Long _, Float _, Double _ ->
                    value;
            case Symbol _, Character _, UUID _ -> value.toString();
            case UnsignedByte number -> new FieldValue.UnsignedByte(number.intValue());
            case UnsignedShort number -> new FieldValue.UnsignedShort(number.intValue());
            case UnsignedInteger number -> new FieldValue.UnsignedInt(number.longValue());
            case UnsignedLong number when number.longValue() >= 0 -> number.longValue();
            case Date time -> new FieldValue.Timestamp(time.getTime() / 1000);
            case Binary bytes -> new FieldValue.Bytes(bytes.asByteArray());
            case Object[] array -> toList(Arrays.asList(array));
            case List<?> list -> toList(list);
            case Map<?, ?> map -> {
                FieldTable table = toTable(map);
                yield table.values().size() == map.size() ? table : null;
            }
            default -> null;
        };
    }

    private static @Nullable List<Object> toList(List<?> values) {
        List<Object> fields = new ArrayList<>();
        for (Object value : values) {
            Object field = toField(value);
            if (field == null) {
                return null;
            }
            fields.add(field);
        }
        return fields;
    }

    /// Returns the entries that a field table can hold.
    public static FieldTable toTable(@Nullable Map<?, ?> map) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (map != null) {
            map.forEach(
                    (key, value) -> {
                        if (text(key) instanceof String name
                                && isShort(name)
                                && toField(value) instanceof Object field) {
                            fields.put(name, field);
                        }
                    });
        }
        return new FieldTable(fields);
    }

    public static @Nullable Object fromField(@Nullable Object field) {
        return switch (field) {
            case FieldValue.Void _ -> null;
            case FieldValue.UnsignedByte(int number) -> UnsignedByte.valueOf((byte) number);
            case FieldValue.UnsignedShort(int number) -> UnsignedShort.valueOf((short) number);
            case FieldValue.UnsignedInt(long number) -> UnsignedInteger.valueOf(number);
            case FieldValue.Timestamp(long seconds) -> new Date(seconds * 1000);
            case FieldValue.Bytes(byte[] bytes) -> new Binary(bytes);
            case BigDecimal number -> number.toString();
            case List<?> list -> {
                List<@Nullable Object> values = new ArrayList<>();
                list.forEach(element -> values.add(fromField(element)));
                yield values;
            }
            case FieldTable table -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                table.values().forEach((name, value) -> map.put(name, fromField(value)));
                yield map;
            }
            case null, default -> field;
        };
    }

    static boolean isCompound(Object field) {
        return field instanceof List || field instanceof FieldTable;
    }
}
