package io.mainstay.head.eureka;

/// A client's document or address cannot be taken; the message is what the client is told.
final class InvalidEurekaInputException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidEurekaInputException(String message) {
        super(message);
    }

    InvalidEurekaInputException(String message, Throwable cause) {
        super(message, cause);
    }
}
