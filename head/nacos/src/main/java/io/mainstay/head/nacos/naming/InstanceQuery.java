package io.mainstay.head.nacos.naming;

import io.mainstay.head.nacos.wire.NacosException;

import java.util.List;
import java.util.stream.Stream;

/// Selects instances of a Nacos service.
///
/// @param clusters comma-separated, as the client wrote them; empty for all
record InstanceQuery(NacosServiceName service, String clusters, boolean healthyOnly) {

    private static final int MAX_CLUSTERS_CHARS = 512;

    InstanceQuery {
        if (clusters.length() > MAX_CLUSTERS_CHARS) {
            throw NacosException.invalid(
                    "The list of clusters has more than %d characters."
                            .formatted(MAX_CLUSTERS_CHARS));
        }
    }

    /// Returns the instances in the clusters, whatever their state.
    Stream<NacosInstance> inClusters(NacosServiceCatalog catalog) {
        List<String> names = List.of(clusters.split(",", -1));
        return catalog.instances(service)
                .map(NacosInstanceMapper::toNacos)
                .filter(
                        instance ->
                                clusters.isBlank() || names.contains(instance.address().cluster()));
    }
}
