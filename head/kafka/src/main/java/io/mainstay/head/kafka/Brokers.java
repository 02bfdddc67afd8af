package io.mainstay.head.kafka;

import io.mainstay.log.api.TopicStore;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;
import java.util.TreeMap;

/// The nodes of the cluster that speak Kafka's protocol, as a client finds them: each at
/// its address for the listener that the client uses here.
record Brokers(KafkaConfig config, TopicStore logs) {

    /// Those that can be reached, by number, this one among them.
    SortedMap<Integer, Advertised> all(Call call) {
        SortedMap<Integer, Advertised> all = new TreeMap<>();
        logs.remoteEndpoints(config.listenerOf(call).id())
                .forEach(
                        (node, address) -> {
                            Advertised there = Advertised.parse(address);
                            if (there != null) {
                                all.put(node, there);
                            }
                        });
        all.put(logs.nodeId(), here(call));
        return all;
    }

    /// Of a node; `null` if it cannot be reached.
    @Nullable Advertised of(int node, Call call) {
        return node == logs.nodeId() ? here(call) : all(call).get(node);
    }

    /// Where the client finds this node: where it did so before, if nothing else is said.
    private Advertised here(Call call) {
        Caller caller = call.caller();
        Advertised given = config.listenerOf(call).advertised();
        if (given == null) {
            return new Advertised(caller.host(), caller.port());
        }
        return given.port() == 0 ? new Advertised(given.host(), caller.port()) : given;
    }
}
