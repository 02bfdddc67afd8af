package io.mainstay.coordination.api;

/// What became of a wish for a session.
public sealed interface SessionOutcome {

    /// @param timeoutMs after so much silence it ends
    /// @param generation counts the connections that had it
    record Open(long session, int timeoutMs, byte[] password, int generation, long zxid)
            implements SessionOutcome {}

    /// It ended, never was, or the password is another: nobody is told which.
    record Expired() implements SessionOutcome {}

    /// The node cannot decide it now; another may.
    record Unavailable(String reason) implements SessionOutcome {}
}
