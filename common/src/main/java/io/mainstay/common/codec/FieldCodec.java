package io.mainstay.common.codec;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/// The codec of a value that is a sequence of fields, and can be a part of a larger format.
/// Stateless.
public interface FieldCodec<T> extends Codec<T> {

    FieldCodec<Boolean> FLAG = ofFields(FieldWriter::flag, FieldReader::flag);
    FieldCodec<Integer> INT = ofFields((out, value) -> out.number(value), in -> (int) in.number());
    FieldCodec<Long> LONG = ofFields(FieldWriter::number, FieldReader::number);
    FieldCodec<String> TEXT = ofFields(FieldWriter::text, FieldReader::text);
    FieldCodec<byte[]> BYTES = ofFields(FieldWriter::bytes, FieldReader::bytes);

    /// Eight bytes, big-endian.
    FieldCodec<Long> FIXED_LONG =
            ofFields(
                    (out, value) -> out.raw(ByteBuffer.allocate(Long.BYTES).putLong(0, value)),
                    in -> in.raw(Long.BYTES).getLong());

    void write(FieldWriter out, T value);

    T read(FieldReader in);

    /// Whether the value ends with an [Appended] field, so that nothing may follow it.
    default boolean isOpenEnded() {
        return false;
    }

    /// Returns the generated codec of an [Encoded] type. Keep it in a constant.
    @SuppressWarnings("unchecked") // The generated class is the codec of that type.
    static <T> FieldCodec<T> of(Class<T> type) {
        String name = type.getName().replace('$', '_') + "_Codec";
        try {
            return (FieldCodec<T>)
                    Class.forName(name, true, type.getClassLoader()).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new Check.InvariantViolation(
                    "%s has no generated codec: annotate it with @Encoded, in a module whose parent is mainstay-formats (%s)"
                            .formatted(type.getName(), e));
        }
    }

    /// Creates a codec by hand, for a format that [Encoded] cannot describe.
    static <T> FieldCodec<T> ofFields(
            BiConsumer<FieldWriter, T> writer, Function<FieldReader, T> reader) {
        return new FieldCodec<>() {
            @Override
            public void write(FieldWriter out, T value) {
                writer.accept(out, value);
            }

            @Override
            public T read(FieldReader in) {
                return reader.apply(in);
            }
        };
    }

    @Override
    default ByteBuffer encode(T value) {
        FieldWriter out = new FieldWriter(FieldWriter.TYPICAL_BYTES);
        write(out, value);
        return out.finish();
    }

    @Override
    default T decode(ByteBuffer bytes) {
        return read(new FieldReader(bytes));
    }

    /// Returns a codec that encodes with a subclass of the writer or the reader.
    ///
    /// @param writer takes the initial capacity
    default Codec<T> using(
            IntFunction<FieldWriter> writer, Function<ByteBuffer, FieldReader> reader) {
        return new Codec<>() {
            @Override
            public ByteBuffer encode(T value) {
                FieldWriter out = writer.apply(FieldWriter.TYPICAL_BYTES);
                write(out, value);
                return out.finish();
            }

            @Override
            public T decode(ByteBuffer bytes) {
                return read(reader.apply(bytes));
            }

            @Override
            public int levelOf(T value) {
                return FieldCodec.this.levelOf(value);
            }
        };
    }

    /// Writes a flag, and the value if it is not null.
    default void writeNullable(FieldWriter out, @Nullable T value) {
        out.flag(value != null);
        if (value != null) {
            write(out, value);
        }
    }

    default @Nullable T readNullable(FieldReader in) {
        return in.flag() ? read(in) : null;
    }

    /// Writes the count and the values.
    default void writeAll(FieldWriter out, Collection<? extends T> values) {
        requireDelimited();
        out.count(values.size());
        values.forEach(value -> write(out, value));
    }

    /// Reads the output of [#writeAll] as an immutable list.
    default List<T> readAll(FieldReader in) {
        return in.list(() -> read(in));
    }

    /// Returns the codec of a list of these values. It has no format level.
    default FieldCodec<List<T>> list() {
        return ofFields(this::writeAll, this::readAll);
    }

    /// Returns the codec of a map to these values, in key order. It has no format level.
    default <K extends Comparable<K>> FieldCodec<Map<K, T>> by(FieldCodec<K> keys) {
        requireDelimited();
        return ofFields(
                (out, map) -> {
                    out.count(map.size());
                    new TreeMap<>(map)
                            .forEach(
                                    (key, value) -> {
                                        keys.write(out, key);
                                        write(out, value);
                                    });
                },
                in -> {
                    Map<K, T> map = new TreeMap<>();
                    for (int left = in.count(2); left > 0; left--) {
                        map.put(keys.read(in), read(in));
                    }
                    return map;
                });
    }

    private void requireDelimited() {
        Check.that(!isOpenEnded(), "a value with an appended field cannot be repeated");
    }
}
