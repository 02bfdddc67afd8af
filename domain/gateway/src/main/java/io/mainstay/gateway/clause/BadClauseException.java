package io.mainstay.gateway.clause;

/// Signals an invalid predicate, filter or URI. The message states the problem and the allowed
/// values.
public final class BadClauseException extends Exception {
    private static final long serialVersionUID = 1L;

    public BadClauseException(String message) {
        // No stack trace: only the message is shown, and one file may cause thousands of these.
        super(message, null, false, false);
    }
}
