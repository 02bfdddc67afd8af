package io.mainstay.head.dtm;

/// What a client sent cannot be taken. Its message is the sentence that the client gets.
final class InvalidDtmRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidDtmRequestException(String message) {
        super(message);
    }
}
