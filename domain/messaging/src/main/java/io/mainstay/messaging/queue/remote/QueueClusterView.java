package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.queue.leader.QueueDispatcher;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// This node's view of the other nodes and of the topology. It may be slightly stale. Any thread.
public interface QueueClusterView {

    /// @param term the leader's term; a higher one is newer; 0 if unknown
    record Leader(int node, int term) {}

    /// Returns the raft group's leader, or `null` if none is known.
    @Nullable Leader leader(int group);

    boolean isReachable(int node);

    /// See [io.mainstay.messaging.api.TopologyView#revision].
    long revision();

    /// Returns whether a queue with this id exists.
    boolean hasQueue(long id);

    /// Returns the dispatcher of this node's replica, from which its clients may read streams;
    /// `null` if it has no replica, or one that is catching up or about to be removed.
    default @Nullable QueueDispatcher localReplica(int group) {
        return null;
    }

    /// Whether the topology's raft group has a leader that this node reaches.
    default boolean canChangeTopology() {
        return false;
    }

    /// Returns the ids of a raft group's queues.
    default List<Long> queuesOf(int group) {
        return List.of();
    }

    /// Whether a queue's node has been unreachable for so long that the queue counts as lost.
    default boolean mayDeleteLostQueue(long id) {
        return true;
    }

    /// Whether a node has been unreachable for so long that it has disconnected its clients.
    default boolean hasLostClients(int node) {
        return true;
    }

    /// Deletes a queue whose node is down.
    ///
    /// @param done receives whether the queue is gone, on any thread
    default void deleteLostQueue(long id, Consumer<Boolean> done) {
        done.accept(false);
    }
}
