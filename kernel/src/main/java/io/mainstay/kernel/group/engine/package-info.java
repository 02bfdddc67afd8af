/// Runs the raft engine for the groups of one node: scheduling, elections, commits, linearizable
/// reads and applying entries to state machines. Internal to the kernel. Start with [LocalGroup]
/// and [RaftScheduler].
@NullMarked
package io.mainstay.kernel.group.engine;

import org.jspecify.annotations.NullMarked;
