/// Tiered storage: moves old payloads of partitions and queues, their *owners*, to an object store.
///
/// A payload is *evicted*, so that replicas drop it, only after its segment was read back from the
/// store and recorded in the raft log. Start with [TierMachine] and [TierLeader].
@NullMarked
package io.mainstay.kernel.tier;

import org.jspecify.annotations.NullMarked;
