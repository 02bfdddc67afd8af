package io.mainstay.it.upgrade;

import io.mainstay.testkit.TestHttp;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Lists the names that only a running node shows: metrics, their labels, and fields of responses.
final class ServedNames {

    /// Routes of the admin API whose fields do not depend on the age of [ReleasedData].
    private static final List<String> ROUTES =
            List.of(
                    "overview",
                    "access",
                    "cluster",
                    "users",
                    "users/root",
                    "registry/namespaces",
                    "registry/services",
                    "registry/services/orders",
                    "registry/instances/orders/tail",
                    "registry/protection",
                    "jobs",
                    "transactions",
                    "transactions/parked-tail",
                    "messaging/vhosts",
                    "messaging/topics",
                    "messaging/topics/compacted-tail",
                    "messaging/topics/compacted-tail/partitions/0/records?from=earliest",
                    "messaging/groups",
                    "messaging/groups/readers-tail",
                    "messaging/exchanges",
                    "messaging/bindings",
                    "messaging/policies",
                    "messaging/permissions",
                    "messaging/queues",
                    "messaging/queues/classic-tail",
                    "messaging/queues/done-tail/messages",
                    "messaging/definitions",
                    "gateway/routes",
                    "gateway/routes/tail",
                    "gateway/versions",
                    "coordination/znodes?path=/tail",
                    "coordination/sessions",
                    "coordination/locks",
                    "coordination/locks/tail",
                    "coordination/filters",
                    "coordination/counters",
                    "access-keys",
                    "namespaces",
                    "namespaces/team-tail",
                    "documents",
                    "documents/SHOP/tail.yaml",
                    "documents/SHOP/tail.yaml/versions",
                    "document-namespaces",
                    "redis",
                    "redis/databases/0/keys",
                    "rocketmq/topics",
                    "rocketmq/topics/rocket-tail/pending",
                    "messaging/acls",
                    "messaging/quotas",
                    "messaging/topic-settings",
                    "kv/keys",
                    "kv/leases",
                    "redis/shards",
                    "messaging/mqtt/sessions");

    private static final Pattern METRIC = Pattern.compile("(?m)^(mainstay_\\w+)(\\{.*})? ");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    private ServedNames() {}

    static Set<String> of(NodeClients clients) throws Exception {
        Set<String> names = new TreeSet<>();
        for (String route : ROUTES) {
            addFields("field " + route + " ", clients.get(route), names);
        }
        String metrics =
                TestHttp.call(
                                "GET",
                                clients.node().httpUrl() + "/metrics",
                                "",
                                "text/plain",
                                "Authorization",
                                NodeClients.basic(NodeClients.USER))
                        .body();
        Matcher metric = METRIC.matcher(metrics);
        while (metric.find()) {
            String name = "metric " + metric.group(1);
            names.add(name);
            LABEL.matcher(metric.group())
                    .results()
                    .forEach(label -> names.add(name + " " + label.group(1)));
        }
        return names;
    }

    private static void addFields(String prefix, JsonNode value, Set<String> names) {
        if (value.isArray()) {
            value.forEach(element -> addFields(prefix, element, names));
        }
        for (var field : value.properties()) {
            String name = prefix + "." + field.getKey();
            names.add(name);
            addFields(name, field.getValue(), names);
        }
    }
}
