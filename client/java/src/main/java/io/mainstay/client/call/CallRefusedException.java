package io.mainstay.client.call;

import java.io.IOException;

/// Signals that a call was rejected without being sent: the circuit breaker is open, the bulkhead
/// is full, or the deadline has passed.
public final class CallRefusedException extends IOException {

    private static final long serialVersionUID = 1;

    CallRefusedException(String message) {
        super(message);
    }
}
