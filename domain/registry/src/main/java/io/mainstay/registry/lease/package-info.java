/// Failure detection for instances: leases, which are soft state on the leader, and the decision to
/// evict.
///
/// An instance is *late* when it has missed a heartbeat, *missing* when its lease is about to
/// expire or has expired, and *confirmed dead* when eviction protection no longer applies to it.
/// Start with [EvictionDecider].
@NullMarked
package io.mainstay.registry.lease;

import org.jspecify.annotations.NullMarked;
