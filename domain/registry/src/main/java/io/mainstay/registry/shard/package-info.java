/// Spreads the registry of a large cluster over placed raft groups, and caches on each node what its
/// clients read. Start at [io.mainstay.registry.shard.RegistryShards].
@NullMarked
package io.mainstay.registry.shard;

import org.jspecify.annotations.NullMarked;
