package io.mainstay.server.health;

import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceRegistry;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Tracks the services that lost their last instance within the last hour and still have none. This
/// does not affect the node's health, but an on-call operator wants to know. One thread updates it;
/// any thread may read the notes.
final class LostServiceTracker {

    static final long RETENTION_MS = 3_600_000;

    private static final int MAX_SERVICES = 1_000;
    private static final int MAX_LISTED = 5;

    private record Service(String namespace, String name) {}

    private final ServiceRegistry registry;
    private final Map<Service, Long> lostAtMs = new LinkedHashMap<>();
    private volatile List<String> notes = List.of();

    LostServiceTracker(ServiceRegistry registry) {
        this.registry = registry;
    }

    void onInstanceRemoved(String namespace, String name, long atMs) {
        if (lostAtMs.size() < MAX_SERVICES) {
            Service service = new Service(namespace, name);
            lostAtMs.remove(service);
            lostAtMs.put(service, atMs);
        }
    }

    /// Drops the services that have an instance again, and expired entries.
    void tick(long nowMs) {
        lostAtMs.entrySet()
                .removeIf(
                        each ->
                                nowMs - each.getValue() > RETENTION_MS
                                        || registry.mayExist(
                                                new ServiceName(
                                                        each.getKey().namespace(),
                                                        each.getKey().name())));
        notes = lostAtMs.isEmpty() ? List.of() : List.of(describe());
    }

    /// Returns one message without a final period, or an empty list.
    List<String> notes() {
        return notes;
    }

    private String describe() {
        String names =
                lostAtMs.keySet().stream()
                        .limit(MAX_LISTED)
                        .map(LostServiceTracker::displayName)
                        .collect(Collectors.joining(", "));
        int more = lostAtMs.size() - MAX_LISTED;
        return lostAtMs.size() == 1
                ? names + " lost its last instance within the last hour"
                : "%d services lost their last instance within the last hour: %s%s"
                        .formatted(
                                lostAtMs.size(), names, more > 0 ? " and " + more + " more" : "");
    }

    private static String displayName(Service service) {
        return RegistryEventReporter.displayName(service.namespace(), service.name());
    }
}
