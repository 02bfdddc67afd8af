package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.Executor;

/// The door of messaging. Thread-safe.
public interface Messaging {

    /// Virtual hosts, exchanges, queues, bindings, permissions and policies.
    Topology topology();

    /// Who is connected to this node.
    ClientConnections clients();

    /// What heads count of their clients.
    TrafficCounters traffic();

    /// Opens the way to queues for one connection.
    ///
    /// @param executor the connection's event loop: every callback of the session runs on it, and every call comes from it
    /// @param name the connection, for logs
    QueueSession openSession(Executor executor, String name);

    /// What is known of a queue's messages and consumers at the end of the last round, or [QueueStats#NONE]. One volatile read: what was done
    /// a moment ago may be missing; [QueueSession#inspect] is exact.
    QueueStats stats(QueueView queue);

    /// What went through queues of each type, as old as [#stats]; a type without queues may be missing.
    Map<QueueView.Type, MessageCounts> counts();

    /// Whether this node leads the raft group of the queue: otherwise nobody can ask anything of it, and its [#stats] are those that it had. One volatile read.
    boolean isAvailable(QueueView queue);

    /// Where a queue is; `null`: on this node only, or this node does not know. Names are those of the cluster's nodes.
    default @Nullable QueuePlacement placement(QueueView queue) {
        return null;
    }

    /// The way of direct replies to clients of other nodes. The same during the life of the node.
    default DirectReplyForwarder replyForwarder() {
        return DirectReplyForwarder.NONE;
    }

    /// Who makes spans of messages; `null`: nothing is traced. The same during the life of the node.
    default @Nullable MessageSpanFactory tracer() {
        return null;
    }
}
