package io.mainstay.head.base;

import io.mainstay.access.api.AccessLimits;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

/// Restricts the user `guest`, whose password is public, to connections from this machine. This is
/// RabbitMQ's rule, applied here to every port.
public final class GuestRule {

    private GuestRule() {}

    /// @param remote the client's address; `null` or a non-IP address means that the request did
    ///     not come over a network
    public static boolean isAllowed(String user, @Nullable SocketAddress remote) {
        return !user.equals(AccessLimits.GUEST)
                || !(remote instanceof InetSocketAddress address)
                || (address.getAddress() != null && address.getAddress().isLoopbackAddress());
    }
}
