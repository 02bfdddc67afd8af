package io.mainstay.messaging.message;

/// Thrown for a malformed field table or malformed message properties. The exception message is
/// meant for the client that sent them.
public final class FieldTableException extends Exception {
    private static final long serialVersionUID = 1L;

    public FieldTableException(String message) {
        super(message);
    }
}
