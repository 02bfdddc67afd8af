package io.mainstay.head.gateway.upstream;

/// The reason why a service did not respond.
///
/// @param message the text for the client, which follows the service's name. It names no address
/// @param detail for the log only; may be empty
public record UpstreamFailure(Cause cause, String message, String detail) {

    public UpstreamFailure(Cause cause, String message) {
        this(cause, message, "");
    }

    /// The kind of failure, with the HTTP status that the client receives.
    public enum Cause {
        NO_INSTANCE(503, "no-instance"),
        REGISTRY(503, "registry-unavailable"),
        FORBIDDEN(502, "forbidden-target"),
        UNKNOWN_HOST(502, "unknown-host"),
        REFUSED(502, "connection-refused"),
        CONNECT_TIMEOUT(504, "connect-timeout"),
        TLS(502, "tls"),
        CLOSED(502, "connection-closed"),
        BAD_RESPONSE(502, "bad-answer"),
        TIMEOUT(504, "response-timeout"),
        SHED(503, "overload"),
        OPEN_CIRCUIT(503, "circuit-open"),
        LOOP(508, "loop");

        private final int status;
        private final String code;

        Cause(int status, String code) {
            this.status = status;
            this.code = code;
        }

        public int status() {
            return status;
        }

        /// Returns the machine-readable error code.
        public String code() {
            return code;
        }

        /// Whether the failure happened before any part of the request could reach a service.
        public boolean isBeforeSending() {
            return this == REFUSED
                    || this == CONNECT_TIMEOUT
                    || this == UNKNOWN_HOST
                    || this == TLS;
        }
    }
}
