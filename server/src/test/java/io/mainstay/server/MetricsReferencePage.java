package io.mainstay.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates the Markdown reference page of the metrics from the scrapes of a running node.
final class MetricsReferencePage {

    private static final Pattern COMMENT = Pattern.compile("# (HELP|TYPE) (\\S+) ?(.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

    /// The labels whose values are the same on every node.
    private static final Set<String> FIXED_LABELS =
            Set.of("code", "end", "pool", "result", "state", "status");

    /// One metric with all its samples.
    static final class Family {
        String type = "";
        String help = "";
        final Map<String, Set<String>> labels = new TreeMap<>();
    }

    private MetricsReferencePage() {}

    /// Parses the Prometheus text format into families by name.
    static Map<String, Family> parse(String scrape) {
        Map<String, Family> families = new TreeMap<>();
        Family family = new Family();
        for (String line : scrape.lines().toList()) {
            Matcher comment = COMMENT.matcher(line);
            if (!comment.matches()) {
                for (Matcher label = LABEL.matcher(line); label.find(); ) {
                    family.labels
                            .computeIfAbsent(label.group(1), _ -> new TreeSet<>())
                            .add(label.group(2));
                }
                continue;
            }
            family = families.computeIfAbsent(comment.group(2), _ -> new Family());
            if (comment.group(1).equals("TYPE")) {
                family.type = comment.group(3);
            } else {
                family.help = comment.group(3).strip();
            }
        }
        return families;
    }

    static String render(Map<String, Family> node, Map<String, Family> rabbitMq) {
        return """
                # Metrics

                Generated from the metrics of a running node. [Monitoring](../operations/monitoring.md) describes scraping, alerts and
                dashboards. A description that begins with "Whether" has the value 1 or 0.

                ## Node metrics

                `GET /metrics` on the admin port (8700) serves these, and Micrometer's `jvm_*`, `process_*` and `system_*` metrics.
                Series by topic, group or route are [limited](../operations/monitoring.md#labels-and-cardinality).
                `mainstay_traces_*` exist only while tracing is on.

                %s
                ## Kafka-compatible metrics

                The admin port also serves the names of `kafka_exporter`. Each series comes from one node, so scrape all nodes.

                %s
                ## Redis-compatible metrics

                The admin port serves the names of `redis_exporter`. Clients and commands are those of one node. Keys and memory are
                those of its replicas: take their maximum on up to three nodes, and a third of their sum on more.

                %s
                ## ZooKeeper-compatible metrics

                The admin port serves these for the first tree. All but `zk_up` and `zk_server_leader` also exist without the prefix,
                as in ZooKeeper's Prometheus provider. A cluster adds `zk_quorum_size`, and its leader `zk_learners`, `zk_followers`,
                `zk_synced_followers`, `zk_synced_observers`, `zk_synced_non_voting_followers` and `zk_leader_uptime`. A follower adds
                `zk_learner_commit_received_count`. The numbers of znodes, sessions and watches are those of the namespace `default`.

                Without the prefix only, there are the `jvm_*` names of [ZooKeeper's dashboard](../operations/monitoring.md#existing-dashboards),
                and `read_per_namespace_sum` and `write_per_namespace_sum`. These two count the bytes of this node's clients by top-level
                znode (`key`), for the first 1,000 that are used, if `world:anyone` may list the root.

                %s
                ## RabbitMQ-compatible metrics

                `GET /metrics` on port 15692 serves these, with the names of RabbitMQ's Prometheus plugin. For metrics per queue, see the
                [management API](protocols/rabbitmq-management.md#prometheus-metrics).

                %s\
                """
                .formatted(
                        table(node, "mainstay_"),
                        table(node, "kafka_"),
                        table(node, "redis_"),
                        table(node, "zk_"),
                        table(rabbitMq));
    }

    private static String table(Map<String, Family> all, String prefix) {
        Map<String, Family> selected = new TreeMap<>(all);
        selected.keySet().removeIf(name -> !name.startsWith(prefix));
        return table(selected);
    }

    private static String table(Map<String, Family> families) {
        StringBuilder table =
                new StringBuilder("| metric | type | labels | description |\n|---|---|---|---|\n");
        families.forEach(
                (name, family) ->
                        table.append(
                                "| `%s` | %s | %s | %s |\n"
                                        .formatted(
                                                name,
                                                family.type,
                                                labels(family),
                                                family.help.replaceFirst("\\.$", ""))));
        return table.toString();
    }

    private static String labels(Family family) {
        List<String> labels = new ArrayList<>();
        family.labels.forEach(
                (name, values) ->
                        labels.add(
                                "`"
                                        + name
                                        + "`"
                                        + (FIXED_LABELS.contains(name)
                                                ? " (" + String.join(", ", values) + ")"
                                                : "")));
        return String.join(", ", labels);
    }
}
