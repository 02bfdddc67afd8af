package io.mainstay.head.tcp;

import io.mainstay.common.Check;

import java.time.Duration;

/// The limits that protect a server from unauthenticated clients.
///
/// @param maxSockets the max open sockets across all ports; further ones are closed without a
///     response
/// @param idleTimeout a socket that receives nothing for this long is closed; zero if the protocol
///     handles this with its own heartbeats
public record TcpLimits(int maxSockets, Duration idleTimeout) {

    public TcpLimits {
        Check.that(maxSockets > 0, "Max sockets is %s, but must be at least 1", maxSockets);
        Check.that(
                !idleTimeout.isNegative(),
                "Idle timeout is %s, but must not be negative",
                idleTimeout);
    }
}
