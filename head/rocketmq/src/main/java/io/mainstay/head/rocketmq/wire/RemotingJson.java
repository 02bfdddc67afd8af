package io.mainstay.head.rocketmq.wire;

import io.mainstay.rocketmq.api.BrokerException;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;

/// Parses and writes the JSON of headers and bodies.
public final class RemotingJson {
    private static final int MAX_DEPTH = 16;

    /// Bounds the memory of a parsed body. A lock request for 10,000 queues has 80,000 tokens.
    private static final int MAX_TOKENS = 200_000;

    static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .recyclerPool(JsonRecyclerPools.threadLocalPool())
                    // RocketMQ writes numeric keys without quotes.
                    .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
                    .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(MAX_DEPTH)
                                    .maxTokenCount(MAX_TOKENS)
                                    .maxNameLength(512)
                                    .build())
                    .build();

    private static final JsonMapper MAPPER = new JsonMapper(FACTORY);

    private RemotingJson() {}

    public static JsonNode parse(byte[] body) {
        try {
            return MAPPER.readTree(body);
        } catch (JacksonException e) {
            throw BrokerException.invalid("The request body is not valid JSON, or is too large");
        }
    }

    /// Returns a string field of an object, or the fallback if there is none.
    public static String text(JsonNode object, String name, String fallback) {
        JsonNode value = object.path(name);
        return value.isString() ? value.stringValue() : fallback;
    }

    /// Returns the object that has these fields.
    public static byte[] object(Consumer<JsonGenerator> fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            out.writeStartObject();
            fields.accept(out);
            out.writeEndObject();
        }
        return bytes.toByteArray();
    }
}
