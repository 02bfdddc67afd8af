package io.mainstay.it;

import io.mainstay.testkit.TestHttp;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// What two servers must have in common in an answer: the status, and of a success each fact of the JSON body
/// but those that stand in `docs/protocols/eureka-deviations.md`. A refusal's text is for people.
///
/// @param facts lines such as `applications.ORDERS.O-1.status=UP`; none for anything but JSON with status 200
record NormalizedResponse(int status, SortedSet<String> facts) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// Each server's own clock, and its own count of changes.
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
        if ((response.status() == 200 || response.status() == 409) && response.body().startsWith("{")) {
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
            // The order of a list means nothing here, its elements go by their names; but of the
            // answers to a batch.
            int number = 0;
            for (JsonNode element : node) {
                boolean response = element.has("statusCode");
                collect(at + "." + (response ? number++ : nameOf(element)), element, facts);
            }
        } else if (at.endsWith(".actionType")) {
            // Clients do the same for ADDED and MODIFIED.
            facts.add(at + "=" + (node.asString().equals("DELETED") ? "DELETED" : "PRESENT"));
        } else {
            facts.add(at + "=" + node);
        }
    }

    private static String nameOf(JsonNode element) {
        JsonNode name = element.has("instanceId") ? element.get("instanceId") : element.get("name");
        return name == null ? element.toString() : name.asString();
    }

    /// What only this one says.
    String minus(NormalizedResponse other) {
        SortedSet<String> own = new TreeSet<>(facts);
        own.removeAll(other.facts);
        return status + " " + own;
    }
}
