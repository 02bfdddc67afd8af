package io.mainstay.kernel.placement;

import java.util.concurrent.CompletableFuture;

/// Provides data groups with a replication factor, and has them created at the first use.
/// Thread-safe and non-blocking.
public interface GroupProvisioner {
    /// Completes, on any thread, once this node's [DataGroups] has active groups with the
    /// [effective factor][DataGroups#effectiveFactor]. It is already complete if there are some.
    ///
    /// @param wanted the role and the namespace of the new data
    /// @return the effective factor; a failure carries a user-facing message, and a retry is safe
    CompletableFuture<Integer> ensureGroups(int requestedFactor, NodePool wanted);
}
