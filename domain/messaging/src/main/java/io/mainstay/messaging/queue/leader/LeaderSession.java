package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome.Rejected;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;

import java.util.List;
import java.util.function.Consumer;

/// What one connection asks the queues of one raft group, at whoever leads it: on this node, or on another. What it asks of one queue happens in order, and every answer
/// comes on the connection's event loop. Messages take another way, by the group's log.
///
/// Any thread may ask; what one [consumer][QueueConsumer] is told comes from the event loop only.
public interface LeaderSession {

    /// See [io.mainstay.messaging.api.QueueSession#consume].
    QueueConsumer consume(QueueView queue, ConsumerSpec spec, DeliveryListener listener);

    /// Whether a queue that seems empty to [#get] waits by itself for what this node's clients published before.
    boolean awaitsPendingPublishes();

    /// See [io.mainstay.messaging.api.QueueSession#get].
    void get(QueueView queue, boolean autoAck, Consumer<GetOutcome> done);

    /// Settles what [#get] gave, in that order.
    void settleGot(QueueView queue, long[] sequences, Settlement settlement);

    /// See [io.mainstay.messaging.api.QueueSession#peek].
    void peek(
            QueueView queue,
            int max,
            long maxBytes,
            Consumer<List<Delivery>> done,
            Consumer<Rejected> failed);

    /// See [io.mainstay.messaging.api.QueueSession#purge].
    void purge(QueueView queue, Consumer<CountOutcome> done);

    /// See [io.mainstay.messaging.api.QueueSession#inspect].
    void inspect(QueueView queue, Consumer<QueueStats> done, Consumer<Rejected> failed);

    /// Whether the queue may be deleted on these conditions: told what is ready in it, or the objection. Nothing happens to it.
    void checkDelete(QueueView queue, boolean ifUnused, boolean ifEmpty, Consumer<CountOutcome> done);

    /// The step of a transaction in this raft group.
    ///
    /// @param settles deliveries of this session
    /// @param done told on any thread
    void commit(
            List<TargetedMessage> messages,
            List<PendingSettlement> settles,
            Durability durability,
            Consumer<CommitResult> done);

    /// Ends consumers and returns what is in hand.
    ///
    /// @param done runs, on any thread, when that is so, and queues that live as long as they are consumed are deleted
    void close(Runnable done);
}
