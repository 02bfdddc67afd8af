package io.mainstay.server.node;

import io.mainstay.kernel.cluster.AdvertisedPeerAddress;
import io.mainstay.kernel.cluster.JoinTarget;
import io.mainstay.kernel.cluster.SeedNodes;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/// Reads the settings with which a node finds its cluster.
final class JoinSettings {

    private static final int DEFAULT_PEER_PORT = 7000;

    private JoinSettings() {}

    static String configuredName(NodeConfig config) {
        return config.values().isExplicitlySet("node.id") ? config.nodeId() : "";
    }

    static @Nullable SeedNodes seedNodes(NodeConfig config) throws IOException {
        return SeedNodes.of(
                config.values().list("cluster.nodes"),
                config.values().text("cluster.secret"),
                peerAddress(config),
                DEFAULT_PEER_PORT);
    }

    static @Nullable JoinTarget joinTo(NodeConfig config) throws IOException {
        String address = config.values().text("cluster.join");
        String token = config.values().text("cluster.token");
        if (address.isEmpty()) {
            return null;
        }
        if (token.isEmpty()) {
            throw new NodeStartException(
                    "Joining a cluster requires a token: run 'mainstay cluster invite' on one of its nodes to print the full command");
        }
        return new JoinTarget(
                new AdvertisedPeerAddress("", DEFAULT_PEER_PORT).withDefaultPort(address), token);
    }

    /// Returns the address at which other nodes reach this one.
    static AdvertisedPeerAddress peerAddress(NodeConfig config) {
        return new AdvertisedPeerAddress(
                config.values().text("cluster.address"), config.values().intValue("peer.port"));
    }
}
