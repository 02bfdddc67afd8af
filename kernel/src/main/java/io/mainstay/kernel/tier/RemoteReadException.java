package io.mainstay.kernel.tier;

import java.io.IOException;

/// A payload in the object store cannot be read now. The reader must retry, and must not skip it.
public final class RemoteReadException extends IOException {
    private static final long serialVersionUID = 1;

    public RemoteReadException(IOException cause) {
        super("Cannot read from the object store: " + cause.getMessage(), cause);
    }
}
