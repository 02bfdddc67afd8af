package io.mainstay.kernel.placement;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Provides data groups for replica assignments. Thread-safe and non-blocking.
public interface AssignedGroupProvisioner {
    /// Completes, on any thread, with an active group that is [pinned][GroupConstraints#pins] to these
    /// nodes, or that the caller may pin to them. Another node may pin it first.
    ///
    /// @return the group's id. A failure carries a user-facing message; it is an
    ///     [IllegalStateException] if the limit of groups is reached
    CompletableFuture<Integer> ensureGroupOn(int factor, List<Integer> nodes);
}
