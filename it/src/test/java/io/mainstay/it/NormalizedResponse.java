package io.mainstay.it;

import io.mainstay.testkit.TestHttp;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// The parts of a Eureka response that two servers must agree on: the status and, on success, every
/// JSON value except those listed in `docs/reference/protocols/eureka-deviations.md`. Error messages are not
/// compared.
///
/// @param facts lines such as `applications.ORDERS.O-1.status=UP`; empty unless the response is
///     JSON with status 200
record NormalizedResponse(int status, SortedSet<String> facts) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// Fields that depend on a server's own clock or change counter.
    private static final Set<String> IGNORED_FIELDS =
            Set.of(
                    "lastUpdatedTimestamp",
                    "registrationTimestamp",
                    "lastRenewalTimestamp",
                    "evictionTimestamp",
                    "serviceUpTimestamp",
                    "lastDirtyTimestamp",
                    "versions__delta");

    static NormalizedResponse of(TestHttp.Response response) {
        SortedSet<String> facts = new TreeSet<>();
        if ((response.status() == 200 || response.status() == 409)
                && response.body().startsWith("{")) {
            collect("", JSON.readTree(response.body()), facts);
        }
        return new NormalizedResponse(response.status(), facts);
    }

    private static void collect(String at, JsonNode node, SortedSet<String> facts) {
        if (node.isObject()) {
            for (String name : node.propertyNames()) {
                if (!IGNORED_FIELDS.contains(name)) {
                    collect(at + "." + name, node.get(name), facts);
                }
            }
        } else if (node.isArray()) {
            // List order has no meaning, so elements are keyed by name. Only the responses of a
            // batch are keyed by position.
            int number = 0;
            for (JsonNode element : node) {
                boolean response = element.has("statusCode");
                collect(at + "." + (response ? number++ : nameOf(element)), element, facts);
            }
        } else if (at.endsWith(".actionType")) {
            // Clients treat ADDED and MODIFIED alike.
            facts.add(at + "=" + (node.asString().equals("DELETED") ? "DELETED" : "PRESENT"));
        } else {
            facts.add(at + "=" + node);
        }
    }

    private static String nameOf(JsonNode element) {
        JsonNode name = element.has("instanceId") ? element.get("instanceId") : element.get("name");
        return name == null ? element.toString() : name.asString();
    }

    /// Describes the status and the facts that `other` lacks.
    String minus(NormalizedResponse other) {
        SortedSet<String> own = new TreeSet<>(facts);
        own.removeAll(other.facts);
        return status + " " + own;
    }
}
