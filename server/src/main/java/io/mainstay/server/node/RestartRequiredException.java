package io.mainstay.server.node;

import java.io.IOException;

/// The node must be closed and started again, which drops its state from the heap.
public final class RestartRequiredException extends IOException {
    private static final long serialVersionUID = 1;

    public RestartRequiredException(String group) {
        super(
                "Raft group %s must load its leader's snapshot, which does not fit in the heap beside its old state"
                        .formatted(group));
    }
}
