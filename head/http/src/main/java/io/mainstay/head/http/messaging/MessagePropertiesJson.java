package io.mainstay.head.http.messaging;

import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// The AMQP properties that are set on a message.
record MessagePropertiesJson(
        @Nullable String contentType,
        @Nullable String contentEncoding,
        @Nullable Map<String, @Nullable Object> headers,
        @Nullable Integer deliveryMode,
        @Nullable Integer priority,
        @Nullable String correlationId,
        @Nullable String replyTo,
        @Nullable String expiration,
        @Nullable String messageId,
        @Nullable Long timestamp,
        @Nullable String type,
        @Nullable String userId,
        @Nullable String appId,
        @Nullable String clusterId) {

    static MessagePropertiesJson of(MessageProperties properties) {

        return new MessagePropertiesJson(
                text(properties, Property.CONTENT_TYPE),
                text(properties, Property.CONTENT_ENCODING),
                properties.has(Property.HEADERS)
                        ? AdminFieldTableJson.toJson(properties.headers())
                        : null,
                properties.has(Property.DELIVERY_MODE) ? properties.deliveryMode() : null,
                properties.has(Property.PRIORITY) ? properties.priority() : null,
                text(properties, Property.CORRELATION_ID),
                text(properties, Property.REPLY_TO),
                text(properties, Property.EXPIRATION),
                text(properties, Property.MESSAGE_ID),
                properties.has(Property.TIMESTAMP) ? properties.timestamp() : null,
                text(properties, Property.TYPE),
                text(properties, Property.USER_ID),
                text(properties, Property.APP_ID),
                text(properties, Property.CLUSTER_ID));
    }

    private static @Nullable String text(MessageProperties properties, Property property) {
        return properties.has(property) ? properties.text(property) : null;
    }
}
