package io.mainstay.kernel.cluster;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/// The nodes that are configured with the same node list and secret. Those with empty data
/// directories bootstrap one cluster, or join the cluster that the others already have.
///
/// @param addresses the sorted `host:port` of all seed nodes
/// @param own this node's entry in `addresses`
public record SeedNodes(List<String> addresses, String own, SharedSecret secret) {

    /// @param nodes the configured list; if empty, there is no discovery and the result is null
    /// @param secret the secret that all seed nodes share
    /// @param own this node's address; without a host, it is found by matching `nodes` against the
    ///     local interfaces
    /// @param defaultPort the port of a node that is listed without one
    /// @throws IOException with a user-facing message
    public static @Nullable SeedNodes of(
            List<String> nodes, String secret, AdvertisedPeerAddress own, int defaultPort)
            throws IOException {
        if (nodes.isEmpty()) {
            return null;
        }
        TreeSet<String> all = new TreeSet<>();
        for (String node : nodes) {
            all.add(
                    new AdvertisedPeerAddress("", defaultPort)
                            .withDefaultPort(node)
                            .toLowerCase(Locale.ROOT));
        }
        SharedSecret shared = SharedSecret.of(secret);
        String self =
                own.host().isEmpty()
                        ? findLocalAddress(all, own.port())
                        : own.withDefaultPort(own.host()).toLowerCase(Locale.ROOT);
        if (self == null || !all.contains(self)) {
            throw new IOException(
                    "cluster.nodes (%s) does not include this node: set cluster.address to this node's entry%s"
                            .formatted(
                                    String.join(", ", all),
                                    self == null ? "" : " (currently " + self + ")"));
        }
        return new SeedNodes(List.copyOf(all), self, shared);
    }

    private static @Nullable String findLocalAddress(TreeSet<String> all, int port)
            throws IOException {
        for (String address : all) {
            InetSocketAddress socket = PeerAddressBook.parseAddress(address);
            if (socket.getPort() == port && isLocalHost(socket.getHostString())) {
                return address;
            }
        }
        return null;
    }

    private static boolean isLocalHost(String host) throws IOException {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
        } catch (UnknownHostException unknown) {
            // The host of another node that has not started yet.
        }
        return false;
    }

    /// Whether this is the one seed node that may bootstrap the cluster.
    boolean isBootstrapNode() {
        return addresses.getFirst().equals(own);
    }

    List<String> others() {
        return addresses.stream().filter(address -> !address.equals(own)).toList();
    }
}
