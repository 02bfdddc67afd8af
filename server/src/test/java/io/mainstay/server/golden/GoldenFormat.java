package io.mainstay.server.golden;

import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/// One disk or wire format, with the production code that encodes and decodes it.
///
/// @param name the name of its sample file, without the extension
/// @param version the format level that a value is proposed with; 0 if the format has none
/// @param examples values that the recorder tries before it generates any
/// @param exempt records, fields (`Record.field`) and constants (`Enum.NAME`) that are never
///     encoded
public record GoldenFormat<T>(
        String name,
        Type type,
        Encoder<T> encoder,
        Decoder<T> decoder,
        ToIntFunction<T> version,
        List<T> examples,
        Set<String> exempt) {

    public interface Encoder<T> {
        ByteBuffer encode(T value) throws Exception;
    }

    public interface Decoder<T> {
        T decode(int version, ByteBuffer bytes) throws Exception;
    }

    public interface Reader<T> {
        T read(ByteBuffer bytes) throws Exception;
    }

    /// A format that carries no format level, such as a peer frame.
    public static <T> GoldenFormat<T> of(
            String name, Class<T> type, Encoder<T> encoder, Reader<T> reader) {
        return generic(name, type, encoder, reader);
    }

    static <T> GoldenFormat<T> generic(
            String name, Type type, Encoder<T> encoder, Reader<T> reader) {
        return new GoldenFormat<>(
                name, type, encoder, (_, bytes) -> reader.read(bytes), _ -> 0, List.of(), Set.of());
    }

    public GoldenFormat<T> withExamples(List<T> values) {
        return new GoldenFormat<>(name, type, encoder, decoder, version, values, exempt);
    }

    public GoldenFormat<T> exempting(String... names) {
        return new GoldenFormat<>(name, type, encoder, decoder, version, examples, Set.of(names));
    }
}
