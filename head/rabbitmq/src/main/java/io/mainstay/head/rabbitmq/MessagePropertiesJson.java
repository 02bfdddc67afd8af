package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/// Converts message properties to and from RabbitMQ's JSON format, with field names such as
/// `delivery_mode`.
final class MessagePropertiesJson {

    private static final int MAX_SHORT_BYTES = 255;

    private MessagePropertiesJson() {}

    static Map<String, @Nullable Object> toJson(MessageProperties properties) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (Property property : Property.values()) {
            if (properties.has(property)) {
                fields.put(property.apiName(), value(properties, property));
            }
        }
        return fields;
    }

    private static @Nullable Object value(MessageProperties properties, Property property) {
        return switch (property.encoding()) {
            case TEXT -> properties.text(property);
            case TABLE -> FieldTableJson.toJson(properties.headers());
            case TIME -> properties.timestamp();
            case OCTET ->
                    property == Property.PRIORITY
                            ? properties.priority()
                            : properties.deliveryMode();
        };
    }

    /// Rejects unknown property names, so that a typo is not silently ignored.
    static MessageProperties fromJson(@Nullable JsonNode value) throws ManagementApiException {
        if (value == null || (value.isArray() && value.isEmpty())) {
            return MessageProperties.NONE;
        }
        if (!(value instanceof ObjectNode object)) {
            throw RabbitJsonBody.invalidField("properties", value, "an object");
        }
        RabbitJsonBody body = new RabbitJsonBody(object);
        MessageProperties properties = MessageProperties.NONE;
        for (String name : object.propertyNames()) {
            if (body.node(name) != null) {
                properties = withProperty(properties, findProperty(name), body);
            }
        }
        return properties;
    }

    private static Property findProperty(String name) throws ManagementApiException {
        for (Property property : Property.values()) {
            if (property.apiName().equals(name)) {
                return property;
            }
        }
        throw ManagementApiException.badRequest("Unknown message property '" + name + "'");
    }

    private static MessageProperties withProperty(
            MessageProperties properties, Property property, RabbitJsonBody body)
            throws ManagementApiException {
        String name = property.apiName();
        return switch (property.encoding()) {
            case TEXT ->
                    properties.withText(
                            property, checkShortString(name, body.requiredString(name)));
            case TABLE -> {
                FieldTable headers = body.table(name);
                yield properties.withHeaders(headers);
            }
            case TIME -> properties.withTimestamp(body.number(name, 0, Long.MAX_VALUE, 0));
            case OCTET ->
                    property == Property.PRIORITY
                            ? properties.withPriority((int) body.number(name, 0, 255, 0))
                            : properties.withDeliveryMode((int) body.number(name, 0, 255, 1));
        };
    }

    static String checkShortString(String name, String text) throws ManagementApiException {
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_SHORT_BYTES) {
            throw ManagementApiException.badRequest(
                    "Field '%s' exceeds the limit of %d bytes".formatted(name, MAX_SHORT_BYTES));
        }
        return text;
    }
}
