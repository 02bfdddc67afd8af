package io.mainstay.kernel.group.payload;

import java.io.IOException;

/// Thrown when reading a payload that was released, because an applied state no longer needed it.
public final class PayloadReleasedException extends IOException {

    private static final long serialVersionUID = 1;

    public PayloadReleasedException(String message) {
        super(message);
    }
}
