package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Finds the queue arguments and policy keys that are accepted, although their feature is missing.
public final class IgnoredSettings {
    private static final List<String> KEYS =
            List.of(
                    "delayed-retry-type",
                    "delayed-retry-min",
                    "delayed-retry-max",
                    "consumer-disconnected-timeout",
                    "member-placement-tag",
                    "federation-upstream",
                    "federation-upstream-set");

    private IgnoredSettings() {}

    /// Returns a warning for the operator, or `null` if the change has no such setting.
    public static @Nullable String warningFor(TopologyChange change) {
        return switch (change) {
            case TopologyChange.DeclareQueue queue ->
                    warning("queue", queue.name(), queue.vhost(), find("x-", queue.arguments()));
            case TopologyChange.PutPolicy policy ->
                    warning("policy", policy.name(), policy.vhost(), find("", policy.definition()));
            default -> null;
        };
    }

    private static List<String> find(String prefix, FieldTable settings) {
        return KEYS.stream().map(prefix::concat).filter(key -> settings.get(key) != null).toList();
    }

    private static @Nullable String warning(
            String kind, String name, String vhost, List<String> keys) {
        return keys.isEmpty()
                ? null
                : "Unsupported settings have no effect on %s '%s' in vhost '%s': %s"
                        .formatted(kind, name, vhost, String.join(", ", keys));
    }
}
