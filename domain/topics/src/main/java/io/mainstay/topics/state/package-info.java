/// The state machines of this domain. Start with [TopicsMachine], which runs in `meta`, and
/// [PartitionsMachine], which runs in each raft group that hosts partitions.
@NullMarked
package io.mainstay.topics.state;

import org.jspecify.annotations.NullMarked;
