package io.mainstay.head.base.traffic;

import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/// Reads the traffic of all nodes. Thread-safe. The futures complete on any thread, and never fail.
public interface ClusterTraffic {

    /// @param byNode the items by the node's name
    /// @param warnings one message for each reason why items are missing
    record Reports<T>(SortedMap<String, List<T>> byNode, List<String> warnings) {

        public List<T> all() {
            return byNode.values().stream().flatMap(List::stream).toList();
        }
    }

    CompletableFuture<Reports<ProtocolReport>> protocols();

    /// See [TrafficMonitor#connections].
    CompletableFuture<Reports<ConnectionSnapshot>> connections(String protocol, String search);

    /// See [TrafficMonitor#recentNetworkClients].
    CompletableFuture<Reports<ConnectionSnapshot>> recentNetworkClients();

    /// See [TrafficMonitor#flows].
    CompletableFuture<Reports<FlowReport>> flows(String namespace);
}
