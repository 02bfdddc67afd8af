package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.PayloadText;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/// Converts a queue message to the admin API's JSON.
final class MessageJson {

    private MessageJson() {}

    /// @param maxBodyBytes the size at which the body is truncated
    static Map<String, @Nullable Object> of(Delivery delivery, int maxBodyBytes) {
        StoredMessage message = delivery.message();
        ByteBuffer body = message.body();
        boolean truncated = body.remaining() > maxBodyBytes;
        if (truncated) {
            body.limit(body.position() + maxBodyBytes);
        }
        String text = PayloadText.decodeUtf8(body.duplicate(), truncated);
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("exchange", message.exchange());
        fields.put("routingKey", message.routingKey());
        fields.put("redelivered", delivery.redelivered());
        fields.put("returns", delivery.returns());
        fields.put("bytes", message.bodyBytes());
        properties(fields, properties(message));
        fields.put("payload", text == null ? PayloadText.base64(body) : text);
        fields.put("encoding", text == null ? "base64" : "text");
        fields.put("truncated", truncated);
        return fields;
    }

    static MessageProperties properties(StoredMessage message) {
        try {
            return MessageProperties.of(message.properties());
        } catch (FieldTableException cause) {
            throw new IllegalStateException(
                    "Cannot decode the properties of a stored message", cause);
        }
    }

    private static void properties(
            Map<String, @Nullable Object> fields, MessageProperties properties) {
        for (Property property : Property.values()) {
            if (properties.has(property)) {
                fields.put(
                        toCamelCase(property.apiName()),
                        switch (property.encoding()) {
                            case TEXT -> properties.text(property);
                            case TABLE -> AdminFieldTableJson.toJson(properties.headers());
                            case TIME -> properties.timestamp();
                            case OCTET ->
                                    property == Property.PRIORITY
                                            ? properties.priority()
                                            : properties.deliveryMode();
                        });
            }
        }
    }

    /// Converts a property name to its JSON field name: `content_type` becomes `contentType`.
    static String toCamelCase(String name) {
        StringBuilder camel = new StringBuilder();
        boolean upper = false;
        for (char c : name.toCharArray()) {
            if (c == '_') {
                upper = true;
            } else {
                camel.append(upper ? Character.toUpperCase(c) : c);
                upper = false;
            }
        }
        return camel.toString();
    }
}
