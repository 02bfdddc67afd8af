package io.mainstay.messaging.queue.session;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.queue.flow.ThrottledQueues;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.leader.LeaderSession;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The ways into the raft groups that hold queues.
public interface QueueGroupAccess {

    /// The way of messages into the log.
    ///
    /// @param group id of a raft group that holds queues, as a queue's view says it
    QueueIngress ingress(int group);

    /// The way of everything else to who leads the group, for one connection.
    ///
    /// @param executor the connection's event loop
    LeaderSession openLeaderSession(int group, Executor executor);

    /// Queues whose publishers are held back.
    ThrottledQueues throttledQueues();

    /// Monotonic time.
    long monotonicMs();

    /// Deletes a queue from the topology; `done` is told whether it is gone.
    void deleteQueue(QueueView queue, Consumer<TopologyOutcome> done);
}
