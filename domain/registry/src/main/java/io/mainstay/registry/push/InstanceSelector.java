package io.mainstay.registry.push;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryLimits;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Selects the instances of a service that a subscriber wants. Immutable. Equivalent selectors are
/// equal, and their subscribers share one [SelectionFeed]: the matching instances and their recent
/// changes.
///
/// @param zones sorted; an instance must be in one of them. Empty matches every zone
/// @param labels an instance must have all of them. If it lacks a label, its metadata entry of that
///     name is used, because Eureka clients have only metadata
public record InstanceSelector(List<String> zones, SortedMap<String, String> labels) {

    /// Matches every instance.
    public static final InstanceSelector ALL =
            new InstanceSelector(List.of(), Collections.emptySortedMap());

    public InstanceSelector {
        zones = zones.stream().sorted().distinct().toList();
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /// Creates a selector from untrusted input; check it with [#validate].
    public static InstanceSelector of(Collection<String> zones, Map<String, String> labels) {
        return zones.isEmpty() && labels.isEmpty()
                ? ALL
                : new InstanceSelector(List.copyOf(zones), new TreeMap<>(labels));
    }

    /// Returns an error message, or `null` if the selector is valid.
    public @Nullable String validate() {
        return RegistryLimits.validateSelector(zones, labels);
    }

    public boolean isAll() {
        return zones.isEmpty() && labels.isEmpty();
    }

    public boolean matches(RegisteredInstance instance) {
        if (!zones.isEmpty() && Collections.binarySearch(zones, instance.zone()) < 0) {
            return false;
        }
        for (Map.Entry<String, String> required : labels.entrySet()) {
            String label = instance.labels().get(required.getKey());
            String value = label != null ? label : instance.metadata().get(required.getKey());
            if (!required.getValue().equals(value)) {
                return false;
            }
        }
        return true;
    }

    /// Returns the matching instances, in the same order.
    List<RegisteredInstance> of(List<RegisteredInstance> instances) {
        return isAll() ? instances : instances.stream().filter(this::matches).toList();
    }

    /// Formats the selector for display, such as `zones=a,b version=2`; empty if it matches
    /// everything.
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        if (!zones.isEmpty()) {
            text.append("zones=").append(String.join(",", zones));
        }
        labels.forEach(
                (name, value) ->
                        text.append(text.isEmpty() ? "" : " ")
                                .append(name)
                                .append('=')
                                .append(value));
        return text.toString();
    }
}
