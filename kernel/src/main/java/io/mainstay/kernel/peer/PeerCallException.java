package io.mainstay.kernel.peer;

import java.io.IOException;

/// Signals that a call to another node failed.
public final class PeerCallException extends IOException {

    private static final long serialVersionUID = 1L;

    /// The outcome of the failed call.
    public enum Reason {
        /// The request did not reach the node.
        UNREACHABLE,
        /// The node rejected the request; the message gives the reason.
        REJECTED,
        /// The request may or may not have been handled: the connection closed, or the call timed
        /// out.
        UNKNOWN
    }

    private final Reason reason;

    PeerCallException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
