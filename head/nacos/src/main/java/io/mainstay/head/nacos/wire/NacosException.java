package io.mainstay.head.nacos.wire;

import io.mainstay.common.Result;

import org.jspecify.annotations.Nullable;

/// Rejects a request. The transport sends it in the error format of the request's API.
public final class NacosException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// The kinds of error, with their codes in each API.
    public enum Kind {
        MISSING_PARAMETER(400, 10000, "parameter missing"),
        INVALID(400, 20002, "parameter validate error"),
        FORBIDDEN(403, 10001, "access denied"),
        NOT_FOUND(404, 20004, "resource not found"),
        CONFLICT(500, 20005, "resource conflict"),
        LIMIT(429, 5031, "cluster capacity reach quota"),
        UNAVAILABLE(503, 30000, "server error"),
        UNSUPPORTED(501, 40001, "API function disabled."),
        INTERNAL(500, 30000, "server error");

        private final int status;
        private final int code;
        private final String summary;

        Kind(int status, int code, String summary) {
            this.status = status;
            this.code = code;
            this.summary = summary;
        }

        /// Returns the HTTP status, which is also the `errorCode` on gRPC.
        public int status() {
            return status;
        }

        /// Returns the `message` in HTTP v2 and v3.
        public String summary() {
            return summary;
        }
    }

    private final Kind kind;
    private final int code;

    public NacosException(Kind kind, String message) {
        this(kind, kind.code, message);
    }

    private NacosException(Kind kind, int code, String message) {
        super(message, null, false, false);
        this.kind = kind;
        this.code = code;
    }

    /// Converts the failure of a write. Returns `null` if it is applied.
    public static @Nullable NacosException of(Result<?> result) {
        return switch (result) {
            case Result.Applied<?> _ -> null;
            case Result.Unknown(String message) ->
                    unavailable("The write may or may not be applied: " + message);
            case Result.Rejected(var reason, String message) ->
                    new NacosException(
                            switch (reason.kind()) {
                                case INVALID -> Kind.INVALID;
                                case NOT_FOUND -> Kind.NOT_FOUND;
                                case CONFLICT -> Kind.CONFLICT;
                                case LIMIT -> Kind.LIMIT;
                                case UNAVAILABLE -> Kind.UNAVAILABLE;
                            },
                            message);
        };
    }

    public static NacosException invalid(String message) {
        return new NacosException(Kind.INVALID, message);
    }

    public static NacosException unavailable(String message) {
        return new NacosException(Kind.UNAVAILABLE, message);
    }

    /// Returns this error with a more specific [#code].
    public NacosException withCode(int specific) {
        return new NacosException(kind, specific, getMessage());
    }

    public Kind kind() {
        return kind;
    }

    /// Returns the `code` in HTTP v2 and v3.
    public int code() {
        return code;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
