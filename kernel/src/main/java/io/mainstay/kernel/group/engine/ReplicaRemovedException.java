package io.mainstay.kernel.group.engine;

/// The cause of the [Fence] of a replica that is being deleted. Never thrown.
public final class ReplicaRemovedException extends Exception {
    private static final long serialVersionUID = 1L;

    ReplicaRemovedException(String message) {
        super(message, null, false, false);
    }
}
