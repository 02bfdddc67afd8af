package io.mainstay.transactions.spring;

/// Signals that a saga or a step could not start, or that a saga was not confirmed as committed
/// although its method succeeded.
public class SagaException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    SagaException(String message, Throwable cause) {
        super(message, cause);
    }

    SagaException(String message) {
        super(message);
    }
}
