package io.mainstay.head.eureka;

import io.mainstay.registry.api.ServiceInstanceStatus;

import java.util.Map;
import java.util.TreeMap;

/// Computes Eureka's `apps__hashcode`: `STATUS_count_` for each status that occurs, sorted by
/// status name. After applying a delta, a client computes the hash of its local cache and does a
/// full fetch if the two differ.
final class AppsHash {

    private AppsHash() {}

    static String of(Map<ServiceInstanceStatus, Integer> counts) {
        TreeMap<String, Integer> byName = new TreeMap<>();
        counts.forEach((status, count) -> byName.put(status.name(), count));
        StringBuilder hash = new StringBuilder();
        byName.forEach(
                (status, count) -> {
                    if (count > 0) {
                        hash.append(status).append('_').append(count).append('_');
                    }
                });
        return hash.toString();
    }
}
