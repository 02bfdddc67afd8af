package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

/// Summarizes a node's overview for `mainstay status`, in one row per feature.
final class FeatureSummary {
    private final @Nullable Object overview;
    private final TextTable table = new TextTable("feature", "state");

    private FeatureSummary(@Nullable Object overview) {
        this.overview = overview;
    }

    /// Omits the features that the node does not report.
    static TextTable of(@Nullable Object overview) {
        return new FeatureSummary(overview).build();
    }

    private TextTable build() {
        row(
                "registry",
                "registry",
                count("registry.services", "service")
                        + " with "
                        + count("registry.instances", "instance"));
        row("configuration", "configuration", count("configuration.documents", "document"));
        table.row("queues", queues());
        row(
                "topics",
                "log",
                "%s with %s, %s"
                        .formatted(
                                count("log.topics", "topic"),
                                count("log.records", "record"),
                                bytes("log.bytes")));
        row("redis", "keyspace", count("keyspace.keys", "key") + ", " + bytes("keyspace.bytes"));
        if (number("kv.keys") + number("kv.leases") > 0) {
            table.row("etcd, consul", count("kv.keys", "key") + ", " + count("kv.leases", "lease"));
        }
        row(
                "coordination",
                "coordination",
                count("coordination.znodes", "znode")
                        + ", "
                        + count("coordination.sessions", "session"));
        row(
                "gateway",
                "gateway",
                count("gateway.routes", "route") + ", " + count("gateway.requests", "request"));
        row(
                "transactions",
                "transactions",
                "%s open, %s stalled, %s parked"
                        .formatted(
                                count("transactions.open"),
                                count("transactions.heldUp"),
                                count("transactions.parked")));
        return table;
    }

    /// A node that has users reports messaging stats only to authenticated callers.
    private String queues() {
        return CliJson.member(overview, "messaging") == null
                ? "queue stats require authentication, pass --user or --token"
                : "%s with %s, %s"
                        .formatted(
                                count("messaging.queues", "queue"),
                                QuantityFormatter.groupedPlural(
                                        number("messaging.ready") + number("messaging.unacked"),
                                        "message"),
                                count("messaging.connections", "connection"));
    }

    private void row(String feature, String field, String state) {
        if (CliJson.member(overview, field) != null) {
            table.row(feature, state);
        }
    }

    private String count(String path) {
        return QuantityFormatter.count(number(path));
    }

    private String count(String path, String noun) {
        return QuantityFormatter.groupedPlural(number(path), noun);
    }

    private String bytes(String path) {
        return QuantityFormatter.bytes(number(path));
    }

    private long number(String path) {
        return StatusCommand.number(overview, path);
    }
}
