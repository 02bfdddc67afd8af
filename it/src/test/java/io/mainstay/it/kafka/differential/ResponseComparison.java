package io.mainstay.it.kafka.differential;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Compares two responses to one request, field by field.
///
/// Elements of lists are matched by their keys, since the protocol gives their order no meaning.
/// Only results that belong to request entries by position, and records, are compared in order.
final class ResponseComparison {

    private static final List<String> KEYS =
            List.of(
                    "name",
                    "topic",
                    "topic_name",
                    "partition_index",
                    "partition",
                    "partition_id",
                    "index",
                    "group_id",
                    "transactional_id",
                    "resource_type",
                    "resource_name",
                    "pattern_type",
                    "principal",
                    "host",
                    "operation",
                    "permission_type",
                    "api_key",
                    "user",
                    "mechanism",
                    "entity_type",
                    "entity_name",
                    "first_offset",
                    "key");

    /// Keys only of elements that have none of the others.
    private static final List<String> SECONDARY_KEYS =
            List.of("topic_id", "producer_id", "member_id", "entity");

    private static final Set<String> ORDERED = Set.of("records", "filter_results", "synonyms");

    private final ApiKeys api;
    private final int version;
    private final KafkaMessage request;
    private final IdentifierMapping identifiers;
    private final Predicate<Object> isForeign;
    private final List<ResponseDifference> differences = new ArrayList<>();

    /// @param isForeign selects the names that belong to other episodes
    ResponseComparison(
            ApiKeys api,
            int version,
            KafkaMessage request,
            IdentifierMapping identifiers,
            Predicate<Object> isForeign) {
        this.api = api;
        this.version = version;
        this.request = request;
        this.identifiers = identifiers;
        this.isForeign = isForeign;
    }

    List<ResponseDifference> of(KafkaMessage kafka, KafkaMessage node) {
        if (kafka.equals(KafkaMessage.CLOSED) != node.equals(KafkaMessage.CLOSED)) {
            add("connection", kafka, outcome(kafka), outcome(node));
        } else {
            compare("", kafka, kafka, identifiers.fromNode(node));
        }
        return differences;
    }

    private static Object outcome(KafkaMessage response) {
        return response.equals(KafkaMessage.CLOSED)
                ? "closed"
                : response.errors().stream().findFirst().orElse(Errors.NONE);
    }

    private void compare(String path, KafkaMessage parent, Object kafka, Object node) {
        if (kafka instanceof KafkaMessage left && node instanceof KafkaMessage right) {
            compareFields(path.isEmpty() ? "" : path + ".", left, right);
        } else if (kafka instanceof List<?> left && node instanceof List<?> right) {
            compareLists(path, parent, left, right);
        } else if (!identifiers.match(kafka, node)) {
            add(path, parent, kafka, node);
        }
    }

    private void compareFields(String prefix, KafkaMessage kafka, KafkaMessage node) {
        Set<String> names = new LinkedHashSet<>(kafka.fields().keySet());
        names.addAll(node.fields().keySet());
        for (String name : names) {
            if (name.endsWith("error_code") && !kafka.get(name).equals(node.get(name))) {
                // The other fields differ as a consequence.
                add(prefix + name, kafka, error(kafka, name), error(node, name));
                return;
            }
        }
        names.forEach(name -> compare(prefix + name, kafka, kafka.get(name), node.get(name)));
    }

    private static Errors error(KafkaMessage message, String field) {
        return Errors.forCode((short) message.number(field));
    }

    private void compareLists(String path, KafkaMessage parent, List<?> kafka, List<?> node) {
        boolean ordered = ORDERED.contains(path.substring(path.lastIndexOf('.') + 1));
        boolean ranges = path.endsWith("acquired_records");
        Map<String, Object> left = byKey(ranges ? byOffset(kafka) : kafka, ordered);
        Map<String, Object> right = byKey(ranges ? byOffset(node) : node, ordered);
        if (left.size() == 1 && right.size() == 1) {
            compare(
                    path,
                    parent,
                    left.values().iterator().next(),
                    right.values().iterator().next());
            return;
        }
        Set<String> keys = new LinkedHashSet<>(left.keySet());
        keys.addAll(right.keySet());
        for (String key : keys) {
            Object one = left.getOrDefault(key, KafkaMessage.NULL);
            Object other = right.getOrDefault(key, KafkaMessage.NULL);
            if (left.containsKey(key) && right.containsKey(key)) {
                compare(path, parent, one, other);
            } else {
                Object present = left.containsKey(key) ? one : other;
                add(
                        path + ".element",
                        present instanceof KafkaMessage it ? it : parent,
                        one,
                        other);
            }
        }
    }

    /// Splits ranges of acquired records, since a server may or may not join adjacent ones.
    private static List<KafkaMessage> byOffset(List<?> ranges) {
        List<KafkaMessage> offsets = new ArrayList<>();
        for (Object element : ranges) {
            KafkaMessage range = (KafkaMessage) element;
            for (long at = range.number("first_offset"); at <= range.number("last_offset"); at++) {
                offsets.add(range.with("first_offset", at, "last_offset", at));
            }
        }
        return offsets;
    }

    private Map<String, Object> byKey(List<?> list, boolean ordered) {
        Map<String, Object> elements = new LinkedHashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        for (Object element : list) {
            List<Object> key = ordered ? List.of() : key(element);
            if (key.stream().noneMatch(isForeign)) {
                elements.put(key + "#" + counts.merge(key.toString(), 1, Integer::sum), element);
            }
        }
        return elements;
    }

    private static List<Object> key(Object element) {
        if (!(element instanceof KafkaMessage message)) {
            return List.of(element);
        }
        List<Object> key = present(message, KEYS);
        return key.isEmpty() ? present(message, SECONDARY_KEYS) : key;
    }

    private static List<Object> present(KafkaMessage message, List<String> fields) {
        List<Object> values = new ArrayList<>();
        for (String field : fields) {
            if (message.get(field) instanceof List<?> parts) {
                parts.stream().map(Object::toString).sorted().forEach(values::add);
            } else if (!message.get(field).equals(KafkaMessage.NULL)) {
                values.add(message.get(field));
            }
        }
        return values;
    }

    private void add(String path, KafkaMessage element, Object kafka, Object node) {
        differences.add(new ResponseDifference(api, version, request, path, element, kafka, node));
    }
}
