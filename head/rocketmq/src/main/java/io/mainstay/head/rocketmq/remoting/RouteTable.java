package io.mainstay.head.rocketmq.remoting;

import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.Endpoint;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.broker.Broker;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/// Chooses the broker names and addresses that a client sees. Thread-safe.
///
/// Any node serves any queue. A client consumes from one node, under the name [RocketMqNames#BROKER], which is chosen by rendezvous hashing of the client's address. The other nodes are write-only aliases with the same queues, because a producer retries only at another broker name.
public final class RouteTable {
    /// The id of the port that routes lead to.
    public static final String BROKER_PORT = "rocketmq-broker";

    private static final String ALIAS_PREFIX = RocketMqNames.BROKER + "-via-";

    private final Broker broker;
    private final @Nullable AdvertisedAddress advertised;
    private final @Nullable InetAddress advertisedIp;

    /// 0 until the broker's port is open.
    private volatile int port;

    /// May block to resolve the advertised host.
    public RouteTable(Broker broker, @Nullable AdvertisedAddress advertised) {
        this.broker = broker;
        this.advertised = advertised;
        this.advertisedIp =
                advertised == null
                        ? null
                        : new InetSocketAddress(advertised.host(), 0).getAddress();
    }

    /// Returns the endpoint to which other nodes direct clients.
    Endpoint onListening(Endpoint bound) {
        port = advertised == null || advertised.port() == 0 ? bound.port() : advertised.port();
        return advertised == null
                ? bound
                : new Endpoint(bound.id(), bound.scheme(), advertised.host(), port);
    }

    InetSocketAddress storeHost(InetSocketAddress local) {
        return new InetSocketAddress(
                advertisedIp == null ? local.getAddress() : advertisedIp,
                port == 0 ? local.getPort() : port);
    }

    /// Returns the `host:port` of each broker name.
    public SortedMap<String, String> brokers(RemotingConnection connection) {
        SortedMap<Integer, String> nodes = new TreeMap<>(broker.remoteEndpoints(BROKER_PORT));
        String host =
                advertised == null
                        ? NetUtil.toAddressString(connection.local().getAddress())
                        : advertised.host();
        nodes.put(
                broker.nodeId(),
                NetUtil.toSocketAddressString(host, connection.storeHost().getPort()));
        return name(nodes, connection.address());
    }

    static SortedMap<String, String> name(SortedMap<Integer, String> nodes, String client) {
        SortedMap<String, String> brokers = new TreeMap<>();
        brokers.put(
                RocketMqNames.BROKER,
                Collections.max(
                                nodes.entrySet(),
                                Comparator.comparingLong(node -> weight(client, node.getKey())))
                        .getValue());
        nodes.forEach(
                (node, address) -> {
                    if (!brokers.containsValue(address)) {
                        brokers.put(ALIAS_PREFIX + node, address);
                    }
                });
        return brokers;
    }

    /// The finalizer of SplitMix64.
    private static long weight(String client, int node) {
        long bits = (long) client.hashCode() << 32 | node;
        bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return bits ^ (bits >>> 31);
    }
}
