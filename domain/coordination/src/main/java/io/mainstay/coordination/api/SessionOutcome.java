package io.mainstay.coordination.api;

/// The result of a request to open or reattach a session.
public sealed interface SessionOutcome {

    /// @param timeoutMs the session expires after this long without a heartbeat
    /// @param generation the number of connections that have owned the session
    record Open(long session, int timeoutMs, byte[] password, int generation, long zxid)
            implements SessionOutcome {}

    /// The session has ended, never existed, or has a different password. The client cannot
    /// distinguish these cases.
    record Expired() implements SessionOutcome {}

    /// This node cannot serve the request now. Another node may.
    record Unavailable(String reason) implements SessionOutcome {}
}
