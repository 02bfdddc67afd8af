package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueView;

import java.util.concurrent.Executor;

/// What one connection reads of the streams of a raft group from the copy that this node has. Any thread may ask; answers come on the connection's event loop.
public final class StreamReplicaSession {

    private final QueueDispatcher dispatcher;
    private final SessionOutbox outbox;

    /// @param dispatcher of the member here, which need not lead
    /// @param executor the connection's event loop
    public StreamReplicaSession(QueueDispatcher dispatcher, Executor executor) {
        this.dispatcher = dispatcher;
        this.outbox = new SessionOutbox(executor);
    }

    /// As [LeaderSession#consume]. The listener is [refused][DeliveryListener#onRejected] as for a
    /// queue that is not accessible, or hears that it is
    /// [away][DeliveryListener#onQueueUnavailable], if this copy is none to read from: then the
    /// leader is to be asked.
    public QueueConsumer read(QueueView stream, ConsumerSpec spec, DeliveryListener listener) {
        ConsumerHandle handle = ConsumerHandle.forStreamReplica(dispatcher, stream, spec, listener, outbox);
        handle.start();
        return handle;
    }

    /// Ends all readers.
    public void close() {
        outbox.close();
        dispatcher.submit(() -> dispatcher.closeSession(outbox, new CompletionCountdown(() -> {})));
    }
}
