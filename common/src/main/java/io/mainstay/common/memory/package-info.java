/// Accounts for the heap of a node. Start at [io.mainstay.common.memory.MemoryTree].
///
/// A write is admitted before it is proposed. State machines only report their size: heaps differ
/// between nodes, so applying a command never consults the tree.
@NullMarked
package io.mainstay.common.memory;

import org.jspecify.annotations.NullMarked;
