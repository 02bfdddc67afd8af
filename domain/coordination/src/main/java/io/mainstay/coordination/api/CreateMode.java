package io.mainstay.coordination.api;

import io.mainstay.common.NumberedEnum;

/// The type of a new znode.
public enum CreateMode implements NumberedEnum {
    PERSISTENT(0, false, false),
    EPHEMERAL(1, true, false),
    PERSISTENT_SEQUENTIAL(2, false, true),
    EPHEMERAL_SEQUENTIAL(3, true, true),
    /// Deleted after its last child is deleted.
    CONTAINER(4, false, false),
    /// Deleted when it has no children and was not modified within its TTL.
    TTL(5, false, false),
    TTL_SEQUENTIAL(6, false, true);

    private final int number;
    private final boolean ephemeral;
    private final boolean sequential;

    CreateMode(int number, boolean ephemeral, boolean sequential) {
        this.number = number;
        this.ephemeral = ephemeral;
        this.sequential = sequential;
    }

    @Override
    public int number() {
        return number;
    }

    /// Returns whether the znode is deleted when its session ends.
    public boolean isEphemeral() {
        return ephemeral;
    }

    /// Returns whether the parent's sequence number is appended to the name.
    public boolean isSequential() {
        return sequential;
    }

    public boolean hasTtl() {
        return this == TTL || this == TTL_SEQUENTIAL;
    }
}
