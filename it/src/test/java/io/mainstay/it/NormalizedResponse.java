package io.mainstay.it;

import io.mainstay.it.peer.JsonComparison;
import io.mainstay.testkit.TestHttp;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Describes a whole Eureka response as JSON, without what each server chooses for itself.
final class NormalizedResponse {

    /// Values from a server's own clock or change counter.
    private static final Set<String> CHOSEN_VALUES =
            Set.of(
                    "timestamp",
                    "lastUpdatedTimestamp",
                    "registrationTimestamp",
                    "lastRenewalTimestamp",
                    "evictionTimestamp",
                    "serviceUpTimestamp",
                    "versions__delta");

    private NormalizedResponse() {}

    static JsonNode of(TestHttp.Response response) {
        ObjectNode json =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("status", response.status())
                        .put("type", response.contentType());
        if (response.body().startsWith("{")) {
            json.set("body", JsonMapper.shared().readTree(response.body()));
        } else {
            json.put("body", response.body());
        }
        JsonComparison.maskChosenValues(json, CHOSEN_VALUES);
        sortByName(json);
        return json;
    }

    /// Eureka lists applications and instances in the order of a hash table. The responses of a batch
    /// have no name, and keep their order.
    private static void sortByName(JsonNode json) {
        if (json instanceof ArrayNode array) {
            List<JsonNode> sorted =
                    array.valueStream()
                            .sorted(Comparator.comparing(NormalizedResponse::nameOf))
                            .toList();
            array.removeAll().addAll(sorted);
        }
        json.forEach(NormalizedResponse::sortByName);
    }

    private static String nameOf(JsonNode element) {
        return element.path(element.has("instanceId") ? "instanceId" : "name").asString("");
    }
}
