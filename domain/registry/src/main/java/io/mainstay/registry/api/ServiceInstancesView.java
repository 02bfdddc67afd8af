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
        Map<ServiceInstanceStatus, Integer> statusCounts) {}
