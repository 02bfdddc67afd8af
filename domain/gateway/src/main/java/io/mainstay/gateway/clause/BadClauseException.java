package io.mainstay.gateway.clause;

/// Signals an invalid predicate, filter or URI. The message states the problem and the allowed
/// values.
public final class BadClauseException extends Exception {
    private static final long serialVersionUID = 1L;

    public BadClauseException(String message) {
        super(message);
    }
}
