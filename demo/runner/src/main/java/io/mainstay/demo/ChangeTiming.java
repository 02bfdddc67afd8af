package io.mainstay.demo;

import java.util.Map;

/// The propagation times of one change in the scenario.
///
/// @param description the label in the report
/// @param registryMs the time from the action until the registry showed the change
/// @param clientsMs the time from the action until each client saw it, by instance id
/// @param failedOrders the number of orders that failed while the change propagated
/// @param stockEurekaResult the result measured earlier on a Spring Eureka server with default
///     settings
record ChangeTiming(
        String description,
        long registryMs,
        Map<String, Long> clientsMs,
        long failedOrders,
        String stockEurekaResult) {

    long slowestClientMs() {
        return clientsMs.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }
}
