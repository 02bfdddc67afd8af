package io.mainstay.head.tcp;

import io.mainstay.common.Check;

import java.time.Duration;

/// What strangers may take of a server before it knows who they are.
///
/// @param maxSockets that are open at once, on all its ports together; one more is closed without a
///     word
/// @param idleTimeout a socket without a byte for so long is closed; zero: the protocol has beats
///     of its own and sees to it
public record TcpLimits(int maxSockets, Duration idleTimeout) {

    public TcpLimits {
        Check.that(maxSockets > 0, "Max sockets is %s, but must be at least 1", maxSockets);
        Check.that(!idleTimeout.isNegative(), "Idle timeout is %s, but must not be negative", idleTimeout);
    }
}
