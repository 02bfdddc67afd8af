package io.mainstay.head.nacos.wire;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.function.BiConsumer;

/// Writes JSON without an object model.
public final class NacosJson {
    private static final int MAX_DEPTH = 16;

    /// Bounds the memory of a parsed request. A full batch of listeners has 30,000 tokens.
    private static final int MAX_TOKENS = 250_000;

    static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .recyclerPool(JsonRecyclerPools.threadLocalPool())
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(MAX_DEPTH)
                                    .maxTokenCount(MAX_TOKENS)
                                    .build())
                    .build();

    /// Writes one value, or the fields of an open object.
    public interface Writer {
        void write(JsonGenerator out);
    }

    private NacosJson() {}

    public static byte[] value(Writer value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(value, bytes);
        return bytes.toByteArray();
    }

    public static void write(Writer value, OutputStream bytes) {
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            value.write(out);
        }
    }

    public static byte[] object(Writer fields) {
        return value(objectOf(fields));
    }

    /// Returns a writer of the object that has these fields.
    public static Writer objectOf(Writer fields) {
        return out -> {
            out.writeStartObject();
            fields.write(out);
            out.writeEndObject();
        };
    }

    /// Returns a writer of an array that has one object for each item.
    public static <T> Writer arrayOf(Collection<T> items, BiConsumer<JsonGenerator, T> fields) {
        return out -> {
            out.writeStartArray();
            for (T item : items) {
                out.writeStartObject();
                fields.accept(out, item);
                out.writeEndObject();
            }
            out.writeEndArray();
        };
    }
}
