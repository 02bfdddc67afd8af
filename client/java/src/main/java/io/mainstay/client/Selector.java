package io.mainstay.client;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;

/// Filters the instances of a service. An instance matches if it is in one of `zones` (any zone if
/// empty) and has all `labels`. If an instance has no label of a given name, its metadata entry of
/// that name is used, because Eureka clients only have metadata.
public record Selector(Set<String> zones, Map<String, String> labels) {

    /// Limits enforced by the node.
    private static final int MAX_NAMES = 100;

    private static final long MAX_BYTES = 4 << 10;

    /// Matches every instance.
    public static final Selector ALL = new Selector(Set.of(), Map.of());

    public Selector {
        zones = Set.copyOf(zones);
        labels = Map.copyOf(labels);
        long bytes =
                labels.entrySet().stream()
                        .mapToLong(e -> utf8Length(e.getKey()) + utf8Length(e.getValue()))
                        .sum();
        if (Math.max(zones.size(), labels.size()) > MAX_NAMES
                || Math.max(bytes, zones.stream().mapToLong(Selector::utf8Length).sum())
                        > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "Selector too large: the limits are %d zones and %d labels, and %d bytes each for all zones and for all labels."
                            .formatted(MAX_NAMES, MAX_NAMES, MAX_BYTES));
        }
    }

    private static long utf8Length(String text) {
        return text.getBytes(java.nio.charset.StandardCharsets.UTF_8).length;
    }

    public static Selector zone(String... zones) {
        return new Selector(Set.of(zones), Map.of());
    }

    public static Selector label(String key, String value) {
        return new Selector(Set.of(), Map.of(key, value));
    }

    public boolean selects(Instance instance) {
        return (zones.isEmpty() || zones.contains(instance.zone()))
                && labels.entrySet().stream()
                        .allMatch(
                                wanted ->
                                        wanted.getValue()
                                                .equals(property(instance, wanted.getKey())));
    }

    private static @Nullable String property(Instance instance, String name) {
        String label = instance.labels().get(name);
        return label != null ? label : instance.metadata().get(name);
    }
}
