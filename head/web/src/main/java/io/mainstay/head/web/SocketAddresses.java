package io.mainstay.head.web;

import io.vertx.core.net.SocketAddress;

import org.jspecify.annotations.Nullable;

/// Addresses of connections as text.
public final class SocketAddresses {

    private SocketAddresses() {}

    /// The IP address; `null` if there is none any more, or none at all.
    public static @Nullable String ip(@Nullable SocketAddress socket) {
        return socket == null ? null : socket.hostAddress();
    }
}
