package io.mainstay.head.web;

import io.vertx.core.net.SocketAddress;

import org.jspecify.annotations.Nullable;

/// Formats the socket addresses of connections.
public final class SocketAddresses {

    private SocketAddresses() {}

    /// Returns the IP address, or `null` if the socket has none or no longer has one.
    public static @Nullable String ip(@Nullable SocketAddress socket) {
        return socket == null ? null : socket.hostAddress();
    }
}
