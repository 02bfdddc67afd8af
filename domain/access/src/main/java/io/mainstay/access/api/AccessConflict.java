package io.mainstay.access.api;

import io.mainstay.common.Result;

/// The reasons why the present users do not allow a change.
public enum AccessConflict implements Result.Reason {
    /// The change would leave users without an admin.
    LAST_ADMIN,
    /// The namespace is still the home of a user, or another user has the access key.
    IN_USE;

    @Override
    public Result.Kind kind() {
        return Result.Kind.CONFLICT;
    }

    @Override
    public String code() {
        return name();
    }
}
