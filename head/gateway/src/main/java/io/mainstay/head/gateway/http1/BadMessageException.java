package io.mainstay.head.gateway.http1;

/// A message that is not HTTP, is ambiguous, or is larger than it may be.
public final class BadMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int status;

    /// @param status that a client gets for it
    /// @param message what is wrong with it
    public BadMessageException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
