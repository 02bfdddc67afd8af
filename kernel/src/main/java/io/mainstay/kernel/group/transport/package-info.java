/// Raft messages between nodes: their frames, and the rules that delay a message until what it
/// promises is durable. Internal to the kernel. Start with [RaftFrame] and [HoldRules].
@NullMarked
package io.mainstay.kernel.group.transport;

import org.jspecify.annotations.NullMarked;
