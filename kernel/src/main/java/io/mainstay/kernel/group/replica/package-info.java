/// The parts of a raft group's local replica that its payload, snapshot and proposal code share:
/// its state machines, and the interfaces through which that code reaches the replica without
/// depending on the engine. Internal to the kernel. Start with [GroupContext].
@NullMarked
package io.mainstay.kernel.group.replica;

import org.jspecify.annotations.NullMarked;
