package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostProfile;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Converts virtual host attributes to and from RabbitMQ's JSON. Clients and definitions put them
/// at the top level, in `metadata`, or both.
final class RabbitVhostJson {

    /// RabbitMQ's placeholder for an unset value.
    static final String UNDEFINED = "undefined";

    static final String QUEUE_TYPE = "default_queue_type";

    /// The field name in RabbitMQ 3.11.
    private static final String OLD_QUEUE_TYPE = "defaultqueuetype";

    private RabbitVhostJson() {}

    /// Applies the attributes in the body and leaves the rest unchanged. The default queue type is
    /// read separately by [#queueTypeName].
    static VhostProfile parseProfile(RabbitJsonBody body, VhostProfile before)
            throws ManagementApiException {
        RabbitJsonBody metadata = metadata(body);
        String description = body.string("description");
        if (description == null) {
            description = metadata.string("description", before.description());
        }
        List<String> tags = parseTags(body);
        if (tags == null) {
            tags = parseTags(metadata);
        }
        return before.withDescription(description).withTags(tags == null ? before.tags() : tags);
    }

    private static RabbitJsonBody metadata(RabbitJsonBody body) {
        return body.node("metadata") instanceof ObjectNode object
                ? new RabbitJsonBody(object)
                : RabbitJsonBody.EMPTY;
    }

    /// Whether deletion protection is requested. RabbitMQ supports it since 4.0.
    static boolean isProtected(RabbitJsonBody body) throws ManagementApiException {
        String name = "protected_from_deletion";
        return body.bool(name, metadata(body).bool(name, false));
    }

    /// Returns `null` if the body has no tags field.
    private static @Nullable List<String> parseTags(RabbitJsonBody body)
            throws ManagementApiException {
        JsonNode value = body.node("tags");
        if (value == null) {
            return null;
        }
        boolean none = value.isString() && value.stringValue().equals(UNDEFINED);
        return none ? List.of() : RabbitUserJson.parseTags(body);
    }

    /// Returns the name of the default queue type: `null` if it is not specified, [#UNDEFINED] if
    /// it is to be unset.
    static @Nullable String queueTypeName(RabbitJsonBody body) throws ManagementApiException {
        for (RabbitJsonBody from : List.of(body, metadata(body))) {
            for (String name : List.of(QUEUE_TYPE, OLD_QUEUE_TYPE)) {
                String typeName = from.string(name);
                if (typeName != null) {
                    return typeName.isEmpty() || typeName.equals("null") ? UNDEFINED : typeName;
                }
            }
        }
        return null;
    }

    /// Returns `null` for an unknown type. RabbitMQ accepts two names for each type.
    static QueueView.@Nullable Type parseQueueType(String typeName) {
        return switch (typeName) {
            case "classic", "rabbit_classic_queue" -> QueueView.Type.CLASSIC;
            case "quorum", "rabbit_quorum_queue" -> QueueView.Type.QUORUM;
            case "stream", "rabbit_stream_queue" -> QueueView.Type.STREAM;
            default -> null;
        };
    }

    static VhostProfile withQueueType(VhostProfile profile, QueueView.@Nullable Type type) {
        return profile.withDefaultQueueType(type);
    }

    /// Returns the attributes for a response, without the name.
    static Map<String, @Nullable Object> toJson(VhostProfile profile) {
        Map<String, @Nullable Object> metadata = new LinkedHashMap<>();
        metadata.put("description", profile.description());
        metadata.put("tags", profile.tags());
        QueueView.Type type = profile.defaultQueueType();
        String typeName = type == null ? UNDEFINED : type.name().toLowerCase(Locale.ROOT);
        if (type != null) {
            metadata.put(QUEUE_TYPE, typeName);
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(QUEUE_TYPE, typeName);
        fields.put("description", profile.description());
        fields.put("metadata", metadata);
        fields.put("tags", profile.tags());
        return fields;
    }
}
