/// The API of raft groups. All replicated state changes through a raft group.
///
/// A domain registers its [StateMachine]s with the node's groups, proposes commands through a
/// [RaftGroup] and reads the views that its state machines publish. The raft engine
/// (`org.apache.kafka.raft`) is hidden from domains. Start with [RaftGroup].
@NullMarked
package io.mainstay.kernel.group;

import org.jspecify.annotations.NullMarked;
