package io.mainstay.head.http.router;

/// Signals an invalid admin API request. Becomes a 400 response with the message.
public final class BadRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String code;
    private final String allowed;

    /// @param code the machine-readable error code
    /// @param message the problem, including the offending value
    /// @param allowed the values that would be accepted
    public BadRequestException(String code, String message, String allowed) {
        super(message);
        this.code = code;
        this.allowed = allowed;
    }

    public String code() {
        return code;
    }

    public String allowed() {
        return allowed;
    }
}
