package io.mainstay.head.base;

import io.mainstay.access.api.AccessLimits;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

/// The user `guest`, whose password everybody knows, enters from this machine only: RabbitMQ's rule, and here that of every port.
public final class GuestRule {

    private GuestRule() {}

    /// @param remote who sent the request; `null` or no address of IP: not over a network
    public static boolean isAllowed(String user, @Nullable SocketAddress remote) {
        return !user.equals(AccessLimits.GUEST)
                || !(remote instanceof InetSocketAddress address)
                || (address.getAddress() != null && address.getAddress().isLoopbackAddress());
    }
}
