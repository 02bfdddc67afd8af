package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.queue.leader.QueueDispatcher;

import org.jspecify.annotations.Nullable;

/// What this node knows of the others and of the topology, which may be a moment old. Any thread.
public interface QueueClusterView {

    /// @param term in which the node leads; a higher one is newer. 0 where that is not known
    record Leader(int node, int term) {}

    /// Who leads the raft group; `null` if nobody is known.
    @Nullable Leader leader(int group);

    /// Whether the node can be reached.
    boolean isReachable(int node);

    /// See [io.mainstay.messaging.api.TopologyView#revision].
    long revision();

    /// Whether there is a queue of that id.
    boolean hasQueue(long id);

    /// This node's own member of the raft group, from which its clients may read streams; `null` if it has none.
    default @Nullable QueueDispatcher localReplica(int group) {
        return null;
    }
}
