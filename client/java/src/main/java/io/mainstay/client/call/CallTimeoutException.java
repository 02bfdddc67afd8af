package io.mainstay.client.call;

import java.io.InterruptedIOException;

/// A call that was left, since the time of its policy is over. The service may have heard of it.
public final class CallTimeoutException extends InterruptedIOException {

    private static final long serialVersionUID = 1;

    public CallTimeoutException(String service, long afterMs) {
        super(service + " did not respond within " + afterMs + " ms");
    }
}
