package io.mainstay.registry.api;

import io.mainstay.common.Result;

/// The reasons why the present instances do not allow a change.
public enum RegistryConflict implements Result.Reason {
    /// A newer registration exists.
    STALE,
    /// The service's slot is moving, or is in another raft group.
    MOVED;

    @Override
    public Result.Kind kind() {
        return this == MOVED ? Result.Kind.UNAVAILABLE : Result.Kind.CONFLICT;
    }

    @Override
    public String code() {
        return name();
    }
}
