package io.mainstay.registry.state;

import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryFieldReader;
import io.mainstay.registry.command.RegistryFieldWriter;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings of the services of one raft group. Immutable; a change copies the table, because
/// only operators make them.
public record ServiceSettingsTable(SortedMap<ServiceName, SortedMap<String, String>> byService) {

    public static final ServiceSettingsTable EMPTY =
            new ServiceSettingsTable(Collections.emptySortedMap());

    static final long MAX_BYTES = 8 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 128;

    public SortedMap<String, String> of(ServiceName name) {
        return byService.getOrDefault(name, Collections.emptySortedMap());
    }

    /// Returns a copy with the entries set, or removed if their value is empty.
    ServiceSettingsTable with(ServiceName name, SortedMap<String, String> entries) {
        TreeMap<String, String> merged = new TreeMap<>(of(name));
        merged.putAll(entries);
        merged.values().removeIf(String::isEmpty);
        TreeMap<ServiceName, SortedMap<String, String>> all = new TreeMap<>(byService);
        all.compute(
                name,
                (_, _) -> merged.isEmpty() ? null : Collections.unmodifiableSortedMap(merged));
        return new ServiceSettingsTable(Collections.unmodifiableSortedMap(all));
    }

    /// Estimates the size on the heap.
    long bytes() {
        return byService.values().stream()
                .flatMap(settings -> settings.entrySet().stream())
                .mapToLong(
                        entry ->
                                ENTRY_OVERHEAD_BYTES
                                        + entry.getKey().length()
                                        + entry.getValue().length())
                .sum();
    }

    void write(RegistryFieldWriter out) {
        out.number(byService.size());
        byService.forEach(
                (name, settings) -> out.text(name.namespace()).text(name.service()).map(settings));
    }

    static ServiceSettingsTable read(RegistryFieldReader in) {
        TreeMap<ServiceName, SortedMap<String, String>> all = new TreeMap<>();
        for (int remaining = in.count(3); remaining > 0; remaining--) {
            all.put(new ServiceName(in.text(), in.text()), in.map());
        }
        return new ServiceSettingsTable(Collections.unmodifiableSortedMap(all));
    }
}
