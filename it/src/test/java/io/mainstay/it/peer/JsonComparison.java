package io.mainstay.it.peer;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Compares JSON strictly: a null, a default value and a missing field all differ.
public final class JsonComparison {

    private JsonComparison() {}

    /// Returns lines of the form `.PATH: NODE instead of PEER`. Paths have no array indexes, so that
    /// one entry of [ExpectedDifferences] covers all elements.
    public static List<String> differences(JsonNode peer, JsonNode node) {
        List<String> differences = new ArrayList<>();
        compare("", peer, node, differences);
        return differences;
    }

    private static void compare(
            String path, JsonNode peer, JsonNode node, List<String> differences) {
        if (peer.isObject() && node.isObject()) {
            Set<String> names = new TreeSet<>(peer.propertyNames());
            names.addAll(node.propertyNames());
            for (String name : names) {
                compare(path + "." + name, peer.path(name), node.path(name), differences);
            }
        } else if (peer.isArray() && node.isArray() && peer.size() == node.size()) {
            for (int i = 0; i < peer.size(); i++) {
                compare(path, peer.get(i), node.get(i), differences);
            }
        } else if (!text(peer).equals(text(node))) {
            differences.add("%s: %s instead of %s".formatted(path, text(node), text(peer)));
        }
    }

    private static String text(JsonNode value) {
        return value.isMissingNode() ? "nothing" : value.toString();
    }

    /// Replaces the values that each server chooses, such as times and ids, with their type. Changes
    /// `json` in place. Null, empty, zero and negative values stay, because they mean "none".
    ///
    /// @param fields the names of such fields, at any depth
    public static void maskChosenValues(JsonNode json, Set<String> fields) {
        if (json instanceof ObjectNode object) {
            for (String field : fields) {
                JsonNode value = object.path(field);
                if (value.isValueNode() && !value.toString().matches("null|\"?(0|-\\d+|)\"?")) {
                    object.put(field, "<" + value.getNodeType() + ">");
                }
            }
        }
        json.forEach(child -> maskChosenValues(child, fields));
    }
}
