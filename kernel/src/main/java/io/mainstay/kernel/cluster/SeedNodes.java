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

/// Nodes that were told the same list and the same secret: those with empty directories found one cluster, or join the one that the others have.
///
/// @param addresses of all of them, `host:port`, sorted
/// @param own which of them this node is
public record SeedNodes(List<String> addresses, String own, SharedSecret secret) {

    /// @param nodes as people list them; empty: the node is to find nobody by itself
    /// @param secret that all of them have
    /// @param own where this node is reached; without a host it is found among `nodes` by the
    ///     addresses of this machine
    /// @param defaultPort of a node that is listed without one
    /// @throws IOException with a sentence for people
    public static @Nullable SeedNodes of(
            List<String> nodes, String secret, AdvertisedPeerAddress own, int defaultPort) throws IOException {
        if (nodes.isEmpty()) {
            return null;
        }
        TreeSet<String> all = new TreeSet<>();
        for (String node : nodes) {
            all.add(new AdvertisedPeerAddress("", defaultPort).withDefaultPort(node).toLowerCase(Locale.ROOT));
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
            // That of another node, which has not started yet.
        }
        return false;
    }

    /// Only one of them may found the cluster.
    boolean isBootstrapNode() {
        return addresses.getFirst().equals(own);
    }

    List<String> others() {
        return addresses.stream().filter(address -> !address.equals(own)).toList();
    }
}
