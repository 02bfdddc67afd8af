package io.mainstay.it.kafka.differential;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.util.List;

/// One field in which two responses differ.
///
/// @param path field names from the top, joined by dots
/// @param element the innermost part of Kafka's response that holds the field
record ResponseDifference(
        ApiKeys api,
        int version,
        KafkaMessage request,
        String path,
        KafkaMessage element,
        Object kafka,
        Object node) {

    String field() {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    boolean isErrors(Errors ofKafka, Errors ofNode) {
        return kafka.equals(ofKafka) && node.equals(ofNode);
    }

    /// Returns whether the field belongs to an element with an error code on which both servers
    /// agree.
    boolean isBesideError() {
        return element.number("error_code") != 0
                && element.fields().containsKey("error_code")
                && !(kafka instanceof Errors)
                && !path.equals("connection")
                && !field().equals("element");
    }

    /// Whether the request is about the settings of this kind of resource.
    boolean isOfResource(long type) {
        return request.all("resource_type").contains(type);
    }

    /// Equal for differences that probably have the same cause.
    String signature() {
        Object name = element.get("name");
        boolean ofSetting = path.contains("configs.");
        return "%s %s%s: Kafka %s, node %s"
                .formatted(api.name, path, ofSetting ? " " + name : "", kind(kafka), kind(node));
    }

    private static Object kind(Object value) {
        return switch (value) {
            case Long number when Math.abs(number) > 1 -> "a number";
            case KafkaMessage _ -> "an element";
            case Uuid _ -> "an id";
            case List<?> list -> list.isEmpty() ? "[]" : "a list";
            default -> value.toString().replaceAll("\\d+", "N");
        };
    }
}
