package io.mainstay.client;

import java.io.Serial;

/// Signals a rejected request. If a node rejected it, the message is the node's error message.
public final class RefusedException extends RuntimeException {
    @Serial private static final long serialVersionUID = 1L;

    public RefusedException(String message) {
        super(message);
    }
}
