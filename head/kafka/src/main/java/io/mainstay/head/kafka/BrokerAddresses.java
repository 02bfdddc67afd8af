package io.mainstay.head.kafka;

import io.mainstay.log.api.TopicStore;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;
import java.util.TreeMap;

/// The nodes of the cluster that speak Kafka's protocol, as a client finds them: each at
/// its address for the listener that the client uses here.
record BrokerAddresses(KafkaConfig config, TopicStore logs) {

    /// Those that can be reached, by number, this one among them.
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

    /// Of a node; `null` if it cannot be reached.
    @Nullable AdvertisedAddress addressOf(int node, KafkaCall call) {
        return node == logs.nodeId() ? localAddress(call) : all(call).get(node);
    }

    /// Where the client finds this node: where it did so before, if nothing else is said.
    private AdvertisedAddress localAddress(KafkaCall call) {
        KafkaClientState caller = call.caller();
        AdvertisedAddress advertised = config.listenerOf(call).advertised();
        if (advertised == null) {
            return new AdvertisedAddress(caller.host(), caller.port());
        }
        return advertised.port() == 0 ? new AdvertisedAddress(advertised.host(), caller.port()) : advertised;
    }
}
