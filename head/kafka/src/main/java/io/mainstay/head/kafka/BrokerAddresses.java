package io.mainstay.head.kafka;

import io.mainstay.topics.api.TopicStore;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;
import java.util.TreeMap;

/// Resolves the addresses of the nodes that serve the Kafka protocol. Each address belongs to the
/// same listener that the client uses on this node.
record BrokerAddresses(KafkaConfig config, TopicStore logs) {

    /// Returns the reachable brokers by node id, including this node.
    SortedMap<Integer, AdvertisedAddress> all(KafkaCall call) {
        SortedMap<Integer, AdvertisedAddress> all = new TreeMap<>();
        logs.remoteEndpoints(config.listenerOf(call).id())
                .forEach(
                        (node, address) -> {
                            AdvertisedAddress remote = AdvertisedAddress.parse(address);
                            if (remote != null) {
                                all.put(node, remote);
                            }
                        });
        all.put(logs.nodeId(), localAddress(call));
        return all;
    }

    /// Returns a node's address, or `null` if the node is unreachable.
    @Nullable AdvertisedAddress addressOf(int node, KafkaCall call) {
        return node == logs.nodeId() ? localAddress(call) : all(call).get(node);
    }

    /// Returns this node's advertised address, which defaults to the one that the client connected
    /// to.
    private AdvertisedAddress localAddress(KafkaCall call) {
        KafkaClientState caller = call.caller();
        AdvertisedAddress advertised = config.listenerOf(call).advertised();
        if (advertised == null) {
            return new AdvertisedAddress(caller.host(), caller.port());
        }
        return advertised.port() == 0
                ? new AdvertisedAddress(advertised.host(), caller.port())
                : advertised;
    }
}
