package io.mainstay.head.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;

/// Creates errors, and names them in ERROR frames.
final class StompErrors {
    private static final int MAX_MESSAGE_CHARS = 1000;

    private StompErrors() {}

    static ClientException invalid(String message) {
        return new ClientException(ClientErrors.Kind.INVALID, message);
    }

    static ClientException unsupported(String feature) {
        return new ClientException(ClientErrors.Kind.UNSUPPORTED, feature + " is not supported");
    }

    static ClientException limitReached(String message) {
        return new ClientException(ClientErrors.Kind.LIMIT_REACHED, message);
    }

    /// The `message` header has RabbitMQ's name for the kind of error.
    static StompFrameBuilder toFrame(ClientException error, StompVersion version) {
        String summary =
                switch (error.kind()) {
                    case LOGIN_REFUSED, VHOST_REFUSED -> "Bad CONNECT";
                    case ACCESS_REFUSED -> "access_refused";
                    case NOT_FOUND -> "not_found";
                    case QUEUE_LOCKED -> "resource_locked";
                    case INVALID -> "precondition_failed";
                    case UNSUPPORTED -> "not_implemented";
                    case LIMIT_REACHED, UNAVAILABLE -> "resource_error";
                    case UNKNOWN -> "internal_error";
                    case FORCED, SHUTDOWN -> "connection_forced";
                };
        String detail = error.getMessage();
        return new StompFrameBuilder("ERROR", version)
                .header("message", summary)
                .header("content-type", "text/plain")
                .header("version", StompVersion.SUPPORTED)
                .body(
                        UTF_8.encode(
                                detail.substring(0, Math.min(detail.length(), MAX_MESSAGE_CHARS))));
    }
}
