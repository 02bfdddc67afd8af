package io.mainstay.head.dtm;

/// Signals an invalid client request. The exception's message is returned to the client.
final class InvalidDtmRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidDtmRequestException(String message) {
        super(message);
    }
}
