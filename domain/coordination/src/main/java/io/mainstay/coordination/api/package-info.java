/// The API of the coordination domain: a ZooKeeper-compatible znode tree, plus locks, ids, Bloom
/// filters and shared caches. Start with [Coordination].
@NullMarked
package io.mainstay.coordination.api;

import org.jspecify.annotations.NullMarked;
