package io.mainstay.head.gateway.http1;

/// Signals a message that is not valid HTTP, is ambiguous, or exceeds a size limit.
public final class BadMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int status;

    /// @param status the HTTP status for the client
    /// @param message describes the problem
    public BadMessageException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
