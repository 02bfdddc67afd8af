package io.mainstay.head.eureka;

/// Signals an invalid Eureka document or URL. The message is sent to the client.
final class InvalidEurekaInputException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidEurekaInputException(String message) {
        super(message);
    }

    InvalidEurekaInputException(String message, Throwable cause) {
        super(message, cause);
    }
}
