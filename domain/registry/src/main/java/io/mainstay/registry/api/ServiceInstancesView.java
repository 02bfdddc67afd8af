package io.mainstay.registry.api;

import java.util.List;
import java.util.Map;

/// The instances of one service at one revision. Immutable.
///
/// @param revision raft offset of the service's last change, equal on every replica
/// @param instances sorted by instance id
/// @param statusCounts instances per status; zero counts are omitted
public record ServiceInstancesView(
        String namespace,
        String service,
        long revision,
        List<RegisteredInstance> instances,
        Map<ServiceInstanceStatus, Integer> statusCounts) {
    public static ServiceInstancesView empty(ServiceName name, long revision) {
        return new ServiceInstancesView(
                name.namespace(), name.service(), revision, List.of(), Map.of());
    }

    public ServiceName name() {
        return new ServiceName(namespace, service);
    }

    /// Returns the number of instances, also in a [directory][ServiceRegistry#directory].
    public int count() {
        return statusCounts.values().stream().mapToInt(Integer::intValue).sum();
    }

    public int upCount() {
        return statusCounts.getOrDefault(ServiceInstanceStatus.UP, 0);
    }
}
