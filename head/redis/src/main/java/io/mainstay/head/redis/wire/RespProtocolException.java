package io.mainstay.head.redis.wire;

/// Thrown for input after which the next request cannot be found.
public final class RespProtocolException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isOtherProtocol;

    RespProtocolException(String message) {
        this(message, false);
    }

    RespProtocolException(String message, boolean isOtherProtocol) {
        super(message, null, false, false);
        this.isOtherProtocol = isOtherProtocol;
    }

    /// Whether the client speaks HTTP or TLS, and therefore gets no reply.
    public boolean isOtherProtocol() {
        return isOtherProtocol;
    }
}
