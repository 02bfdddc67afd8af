package io.mainstay.client.lock;

/// Signals that the node rejected a request or is unreachable.
public final class LockException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LockException(String message) {
        super(message);
    }
}
