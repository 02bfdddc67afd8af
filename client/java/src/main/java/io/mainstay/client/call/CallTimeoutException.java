package io.mainstay.client.call;

import java.io.InterruptedIOException;

/// Signals that a call was abandoned because its policy's timeout elapsed. The service may have
/// received the request.
public final class CallTimeoutException extends InterruptedIOException {

    private static final long serialVersionUID = 1;

    public CallTimeoutException(String service, long afterMs) {
        super(service + " did not respond within " + afterMs + " ms");
    }
}
