package io.mainstay.head.consul.wire;

import io.mainstay.common.Result;

/// Ends a request with a status and a plain-text message.
public final class ConsulException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_CHARS = 1_024;
    private final int status;

    public ConsulException(int status, String message) {
        super(message.substring(0, Math.min(message.length(), MAX_CHARS)), null, false, false);
        this.status = status;
    }

    public static ConsulException invalid(String message) {
        return new ConsulException(400, message);
    }

    public static ConsulException unsupported(String feature) {
        return invalid("Mainstay does not support " + feature);
    }

    /// Maps a failure of a domain. Consul reports a missing leader as 500, and its clients retry that.
    public static ConsulException of(Result.Kind kind, String message) {
        return new ConsulException(
                switch (kind) {
                    case INVALID -> 400;
                    case NOT_FOUND -> 404;
                    case CONFLICT -> 409;
                    case LIMIT -> 429;
                    case UNAVAILABLE -> 500;
                },
                message);
    }

    /// Returns the value of a result, or throws.
    public static <T> T unwrap(Result<T> result) {
        if (result instanceof Result.Applied<T>(T value)) {
            return value;
        }
        throw of(
                result instanceof Result.Rejected<T> rejected
                        ? rejected.kind()
                        : Result.Kind.UNAVAILABLE,
                result.message());
    }

    public int status() {
        return status;
    }
}
