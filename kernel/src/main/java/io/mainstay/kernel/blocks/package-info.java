/// Off-heap storage for the index blocks of a state machine, so that a long backlog costs no
/// memory. Start with [BlockStore], the interface that state machines use. [FileBlockStore]
/// implements it with mirrored files.
@NullMarked
package io.mainstay.kernel.blocks;

import org.jspecify.annotations.NullMarked;
