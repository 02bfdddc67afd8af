package io.mainstay.head.messaging;

import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.ClientTransport;

import java.util.concurrent.Executor;

/// Gives a `BrokerClient` access to its connection.
record BrokerClientTransport(MessagingConnection connection, MessagingProtocol protocol)
        implements ClientTransport {

    @Override
    public Executor eventLoop() {
        return connection.channel().eventLoop();
    }

    @Override
    public void scheduleFlush() {
        connection.scheduleFlush();
    }

    @Override
    public void retryAfterCleanup(int attempt, Runnable action) {
        connection.retryAfterCleanup(attempt, action);
    }

    @Override
    public void onRouted(QueueView queue) {
        FlowKind kind =
                queue.type() == QueueView.Type.DELAYED
                        ? FlowKind.DELAYED_WRITE
                        : FlowKind.QUEUE_WRITE;
        connection.traffic().flow(kind, queue.name()).add(1);
    }

    @Override
    public void onDelivered(QueueView queue) {
        connection.traffic().flow(FlowKind.QUEUE_READ, queue.name()).add(1);
    }
}
