package io.mainstay.head.zookeeper.wire;

/// Thrown when a client's bytes are not a valid record of the expected type.
public final class MalformedRecordException extends Exception {
    private static final long serialVersionUID = 1L;

    public MalformedRecordException(String message) {
        super(message);
    }
}
