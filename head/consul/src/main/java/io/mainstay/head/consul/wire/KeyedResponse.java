package io.mainstay.head.consul.wire;

import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.jsontype.TypeSerializer;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/// Streams items as a JSON object, each under the value of one of its fields. The first item with a value wins.
public record KeyedResponse(String field, Stream<ResponseFields> items)
        implements JacksonSerializable {
    @Override
    public void serialize(JsonGenerator out, SerializationContext context) {
        Set<String> written = new HashSet<>();
        out.writeStartObject();
        items.forEach(
                item -> {
                    String key = String.valueOf(item.find(field));
                    if (written.add(key)) {
                        context.defaultSerializeProperty(key, item, out);
                    }
                });
        out.writeEndObject();
    }

    @Override
    public void serializeWithType(
            JsonGenerator out, SerializationContext context, TypeSerializer types) {
        serialize(out, context);
    }
}
