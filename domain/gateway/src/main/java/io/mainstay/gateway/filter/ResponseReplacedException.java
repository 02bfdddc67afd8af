package io.mainstay.gateway.filter;

/// Thrown by [RouteFilter#after] so that no part of the service's response reaches the client.
public final class ResponseReplacedException extends RuntimeException {

    private final transient DirectResponse replacement;

    ResponseReplacedException(DirectResponse replacement) {
        super(null, null, false, false);
        this.replacement = replacement;
    }

    public DirectResponse replacement() {
        return replacement;
    }
}
