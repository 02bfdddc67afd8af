package io.mainstay.messaging.message;

import io.mainstay.common.codec.CodedBy;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// AMQP's field table: names with typed values in the order in which they were sent. Immutable.
///
/// Values are `Boolean` (t), `Byte` (b), [FieldValue.UnsignedByte] (B), `Short` (s),
/// [FieldValue.UnsignedShort] (u), `Integer` (I), [FieldValue.UnsignedInt] (i), `Long` (l, L),
/// `Float` (f), `Double` (d), `java.math.BigDecimal` (D), `String` (S), [FieldValue.Bytes] (x),
/// [FieldValue.Timestamp] (T), `java.util.List` (A), `FieldTable` (F) and [FieldValue.Void] (V).
@CodedBy(FieldTableCodec.class)
public record FieldTable(Map<String, Object> values) {

    public static final FieldTable EMPTY = new FieldTable(Map.of());

    public FieldTable {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    public @Nullable Object get(String name) {
        return values.get(name);
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /// Returns a copy with the value added or replaced.
    public FieldTable with(String name, Object value) {
        Map<String, Object> copy = new LinkedHashMap<>(values);
        copy.put(name, value);
        return new FieldTable(copy);
    }

    /// Returns a copy with the other table's values added or replaced.
    public FieldTable withAll(FieldTable other) {
        Map<String, Object> copy = new LinkedHashMap<>(values);
        copy.putAll(other.values);
        return new FieldTable(copy);
    }

    public FieldTable without(String name) {
        Map<String, Object> copy = new LinkedHashMap<>(values);
        copy.remove(name);
        return new FieldTable(copy);
    }
}
