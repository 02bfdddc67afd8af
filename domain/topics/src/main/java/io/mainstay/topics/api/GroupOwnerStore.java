package io.mainstay.topics.api;

import io.mainstay.common.Result;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Records which user owns a consumer group or share group. Only users whose role cannot write own
/// groups. Thread-safe.
public interface GroupOwnerStore {

    /// Returns `null` if the group has no owner.
    @Nullable String owner(String group);

    /// Returns the groups that a user owns. Scans all groups that have settings.
    List<String> groupsOf(String user);

    /// @param user `null` removes the owner
    CompletableFuture<Result<Result.Empty>> changeOwner(String group, @Nullable String user);

    /// Waits until this node has every change that was made before the call.
    ///
    /// @return false if that cannot be confirmed now
    CompletableFuture<Boolean> awaitCurrent();
}
