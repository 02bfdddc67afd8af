package io.mainstay.client;

/// The state of the client's connection.
///
/// @param phase see [Phase]
/// @param address the connected node, or the node of the latest connection attempt
/// @param sinceMs the start of this phase, in Unix ms
/// @param connections the number of successful handshakes so far
/// @param lastPauseMs the length of the last detected process pause (GC, SIGSTOP, machine suspend);
///     0 if none
/// @param problem the reason that the client is not connected; empty while it is connected
public record ClientState(
        Phase phase,
        String address,
        long sinceMs,
        long connections,
        long lastPauseMs,
        String problem) {

    public enum Phase {
        CONNECTING,
        CONNECTED,
        /// Backing off between connection attempts.
        WAITING,
        /// Like `WAITING`, but the node rejected this client (credentials, permissions or
        /// namespace). An operator must fix the cause.
        REFUSED,
        CLOSED
    }

    public boolean connected() {
        return phase == Phase.CONNECTED;
    }
}
