package io.mainstay.messaging.api;

import io.mainstay.messaging.xa.XaResourceManager;
import io.mainstay.platform.DiscardReason;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// The entry point of the messaging domain. Thread-safe.
public interface Messaging {

    /// Virtual hosts, exchanges, queues, bindings, permissions and policies.
    Topology topology();

    /// Returns `null` if messaging was started without XA.
    default @Nullable XaResourceManager xa() {
        return null;
    }

    /// The client connections of this node.
    ClientConnections clients();

    /// The counters of client traffic, which the heads update.
    TrafficCounters traffic();

    /// See [io.mainstay.platform.Discards#record].
    default void recordDiscard(DiscardReason reason, long count, Supplier<String> source) {}

    /// Opens a queue session for one connection.
    ///
    /// @param executor the connection's event loop; all calls to the session and all its callbacks
    ///     run on it
    /// @param name the connection's name, for logs
    QueueSession openSession(Executor executor, String name);

    /// Returns a queue's stats as of the end of the last dispatch iteration, or [QueueStats#NONE].
    /// This is one volatile read and may miss the latest operations; [QueueSession#inspect] is
    /// exact.
    QueueStats stats(QueueView queue);

    /// Returns the message counters by queue type, as fresh as [#stats]. A type without queues may
    /// be absent.
    Map<QueueView.Type, MessageCounts> counts();

    /// Whether the queue's raft group is led by this node or by a reachable one. Otherwise the
    /// queue serves no requests, and [#stats] returns its last known values. A cheap, non-blocking
    /// read.
    boolean isAvailable(QueueView queue);

    /// Deletes an exclusive queue if its node stays unreachable, so that its owner can declare it at
    /// another node. Runs `then` on any thread, at once if the node is reachable.
    default void releaseIfOwnerIsLost(QueueView queue, Runnable then) {
        then.run();
    }

    /// Returns the names of the nodes that host a queue, or `null` if the queue is on this node
    /// only or its placement is unknown.
    default @Nullable QueuePlacement placement(QueueView queue) {
        return null;
    }

    /// Returns the forwarder of direct replies to clients on other nodes. It is the same for the
    /// node's lifetime.
    default DirectReplyForwarder replyForwarder() {
        return DirectReplyForwarder.NONE;
    }

    /// Returns the message tracer, or `null` if tracing is off. It is the same for the node's
    /// lifetime.
    default @Nullable MessageSpanFactory tracer() {
        return null;
    }
}
