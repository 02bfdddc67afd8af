package io.mainstay.common.table;

import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.FieldCodec;

/// Declares a small table of named rows that belongs to the whole cluster. [Tables] reads and writes it.
/// Keep it in a static field, where the golden-byte tests find it.
///
/// @param number identifies the table on disk; unique, and never reused
/// @param noun names a row in messages, such as `bookmark`
/// @param example a valid row with every field set, which the golden-byte tests record
/// @param <V> an `@Encoded` record. Its constructor rejects invalid values with an
///     [IllegalArgumentException], and must accept every value that it has ever accepted
public record Table<V extends Record & Table.Row>(
        int number, String noun, Class<V> type, Codec<V> codec, V example) {

    /// The max number of rows of one table.
    public static final int MAX_ROWS = 10_000;

    public static final int MAX_NAME_CHARS = 255;

    /// The max size of an encoded row.
    public static final int MAX_ROW_BYTES = 64 << 10;

    /// A record with the component `name`, which is its key.
    public interface Row {
        String name();
    }

    @SuppressWarnings("unchecked") // A record has no subclasses.
    public static <V extends Record & Row> Table<V> of(int number, String noun, V example) {
        Class<V> type = (Class<V>) example.getClass();
        return new Table<>(number, noun, type, FieldCodec.of(type), example);
    }
}
