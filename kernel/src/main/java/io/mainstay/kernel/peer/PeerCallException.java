package io.mainstay.kernel.peer;

import java.io.IOException;

/// A call that brought no answer.
public final class PeerCallException extends IOException {

    private static final long serialVersionUID = 1L;

    /// What became of the call.
    public enum Reason {
        /// It did not reach the node.
        UNREACHABLE,
        /// The node refused it: the message says why.
        REJECTED,
        /// Nobody knows: the connection ended, or the time was over.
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
