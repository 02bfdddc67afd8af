package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueView;

import java.util.concurrent.Executor;

/// One connection's session for reading a raft group's streams from the local replica. Callable
/// from any thread; callbacks run on the connection's event loop.
public final class StreamReplicaSession {

    private final QueueDispatcher dispatcher;
    private final SessionOutbox outbox;

    /// @param dispatcher the dispatcher of the local replica, which need not be the leader
    /// @param executor the connection's event loop
    public StreamReplicaSession(QueueDispatcher dispatcher, Executor executor) {
        this.dispatcher = dispatcher;
        this.outbox = new SessionOutbox(executor);
    }

    /// Like [LeaderSession#consume]. If the replica cannot serve reads, the listener is
    /// [rejected][DeliveryListener#onRejected] as for an inaccessible queue, or gets
    /// [DeliveryListener#onQueueUnavailable]. The caller should then subscribe on the leader.
    public QueueConsumer read(QueueView stream, ConsumerSpec spec, DeliveryListener listener) {
        ConsumerHandle handle =
                ConsumerHandle.forStreamReplica(dispatcher, stream, spec, listener, outbox);
        handle.start();
        return handle;
    }

    /// Whether the session's replica was removed from this node.
    public boolean isRemoved() {
        return dispatcher.isRemoved();
    }

    /// Cancels all consumers.
    public void close() {
        outbox.close();
        dispatcher.submit(() -> dispatcher.closeSession(outbox, new CompletionCountdown(() -> {})));
    }
}
