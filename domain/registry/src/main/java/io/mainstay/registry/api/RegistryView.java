package io.mainstay.registry.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A snapshot of all services in one namespace, with the recent changes that led to it. Immutable,
/// rebuilt on each change, and read without a lock.
///
/// @param sequence numbers this node's views of the namespace, starting at 1; never decreases while
///     the process runs
/// @param services by name
/// @param statusCounts instances per status in the whole namespace. Eureka's hash is computed from
///     it, so it must match this view exactly
/// @param recent the last change of each instance that changed within the delta window (180 s),
///     oldest first
public record RegistryView(
        String namespace,
        long sequence,
        SortedMap<String, ServiceInstancesView> services,
        SortedMap<ServiceInstanceStatus, Integer> statusCounts,
        List<Change> recent) {

    public @Nullable ServiceInstancesView service(String name) {
        return services.get(name);
    }

    /// Returns the view for discovery clients, to which Consul's node records are not services.
    public RegistryView withoutNodeRecords() {
        SortedMap<String, ServiceInstancesView> listed = services;
        SortedMap<ServiceInstanceStatus, Integer> counts = new TreeMap<>(statusCounts);
        if (service(ConsulInstance.NODES_SERVICE) instanceof ServiceInstancesView nodes) {
            listed = new TreeMap<>(services);
            listed.remove(nodes.service());
            nodes.statusCounts()
                    .forEach((status, count) -> counts.merge(status, -count, Integer::sum));
        }
        List<Change> changes =
                recent.stream()
                        .filter(
                                change ->
                                        !ConsulInstance.isNodesService(
                                                change.instance.key().service()))
                        .toList();
        return new RegistryView(namespace, sequence, listed, counts, changes);
    }

    public enum Kind {
        ADDED,
        MODIFIED,
        DELETED
    }

    /// @param instance the instance after the change; for `DELETED`, its last state
    /// @param sequence the first view that contained the change
    /// @param atMs the leader's time
    public record Change(Kind kind, RegisteredInstance instance, long sequence, long atMs) {}
}
