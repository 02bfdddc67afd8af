/// Blocks of numbers that a state machine keeps outside of the heap, so that what waits long costs
/// no memory: [BlockStore] is what a machine sees, [FileBlockStore] keeps them in files with a copy
/// of each.
@NullMarked
package io.mainstay.kernel.blocks;

import org.jspecify.annotations.NullMarked;
