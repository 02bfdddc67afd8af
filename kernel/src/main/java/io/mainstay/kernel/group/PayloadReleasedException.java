package io.mainstay.kernel.group;

import java.io.IOException;

/// A body is not kept any more: when it was let go, some state that was applied did not need it.
final class PayloadReleasedException extends IOException {

    private static final long serialVersionUID = 1;

    PayloadReleasedException(String message) {
        super(message);
    }
}
