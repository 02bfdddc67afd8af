package io.mainstay.kernel.cluster;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/// Where this node is to be reached by others, as people configure it.
///
/// @param host with or without a port; empty: the address from which this node reaches the others
/// @param port for other nodes, if `host` has none; 0: a free one
public record AdvertisedPeerAddress(String host, int port) {

    /// As the node says it to others: `host:port`.
    ///
    /// @throws IOException with a sentence for people
    String resolveFor(JoinTarget target) throws IOException {
        return host.isEmpty() ? withPort(localAddressFor(target.address()), port) : withDefaultPort(host);
    }

    /// As `address` says it, with this node's port if it has none.
    ///
    /// @throws IOException if no port is free
    public String withDefaultPort(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        boolean hasPort =
                colon > address.lastIndexOf(']') && address.indexOf(':') == colon
                        || address.startsWith("[") && colon > address.lastIndexOf(']');
        return hasPort ? address : withPort(address, port);
    }

    private static String withPort(String host, int port) throws IOException {
        boolean isBareIpv6 = host.indexOf(':') >= 0 && !host.startsWith("[");
        return (isBareIpv6 ? "[" + host + "]" : host) + ":" + (port == 0 ? freePort() : port);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    /// Nothing is sent: the system only says which way it would go.
    private static String localAddressFor(String remote) throws IOException {
        InetSocketAddress remoteSocket = PeerAddressBook.parseAddress(remote);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(remoteSocket.getHostString(), remoteSocket.getPort()));
            return socket.getLocalAddress().getHostAddress();
        } catch (java.io.UncheckedIOException | IllegalArgumentException e) {
            throw new IOException("No route to " + remote + ": " + e.getMessage(), e);
        }
    }
}
