/// The runtime for replicated services: writes, linearizable reads, per-replica and per-leader
/// lifecycles, and timers, whether or not a raft group is hosted on this node. Start with
/// [io.mainstay.kernel.runtime.ReplicatedService].
@NullMarked
package io.mainstay.kernel.runtime;

import org.jspecify.annotations.NullMarked;
