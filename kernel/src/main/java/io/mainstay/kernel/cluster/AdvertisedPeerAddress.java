package io.mainstay.kernel.cluster;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/// The configured address at which other nodes reach this node.
///
/// @param host a host with or without a port; if empty, the local address that this node uses to
///     reach the others
/// @param port the peer port, used if `host` has none; 0 picks a free port
public record AdvertisedPeerAddress(String host, int port) {

    /// Returns the `host:port` that this node advertises when it joins through `target`.
    ///
    /// @throws IOException with a user-facing message
    String resolveFor(JoinTarget target) throws IOException {
        return host.isEmpty()
                ? withPort(localAddressFor(target.address()), port)
                : withDefaultPort(host);
    }

    /// Returns `address`, with this node's port appended if it has none.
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

    /// Returns the local address of the route to `remote`. Sends no packet.
    private static String localAddressFor(String remote) throws IOException {
        InetSocketAddress remoteSocket = PeerAddressBook.parseAddress(remote);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(
                    new InetSocketAddress(remoteSocket.getHostString(), remoteSocket.getPort()));
            return socket.getLocalAddress().getHostAddress();
        } catch (java.io.UncheckedIOException | IllegalArgumentException e) {
            throw new IOException("No route to " + remote + ": " + e.getMessage(), e);
        }
    }
}
