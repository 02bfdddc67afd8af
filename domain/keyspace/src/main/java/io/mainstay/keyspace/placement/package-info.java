/// Places namespaces and their hash slots in raft groups, and moves their keys. Each slot is served by
/// at most one group at a time. Start at `ShardController`, then `SlotMover`.
@NullMarked
package io.mainstay.keyspace.placement;

import org.jspecify.annotations.NullMarked;
