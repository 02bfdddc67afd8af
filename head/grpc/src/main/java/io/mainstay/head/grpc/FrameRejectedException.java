package io.mainstay.head.grpc;

import io.grpc.Status;

/// Thrown when a frame is rejected. Closes the stream with a gRPC status.
final class FrameRejectedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Status status;

    /// @param message what was wrong and what is allowed
    FrameRejectedException(Status code, String message) {
        super(message);
        this.status = code.withDescription(message);
    }

    Status status() {
        return status;
    }
}
