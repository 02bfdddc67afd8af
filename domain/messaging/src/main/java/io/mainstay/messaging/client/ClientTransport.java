package io.mainstay.messaging.client;

import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.QueueView;

import java.util.concurrent.Executor;

/// The socket of a [BrokerClient]. Called on the event loop, except for [#eventLoop].
public interface ClientTransport {
    Executor eventLoop();

    MessagingProtocol protocol();

    /// Makes sure that [BrokerClient#flush] is called soon, and that written frames are sent.
    void scheduleFlush();

    /// Runs the action on the event loop once recently closed connections have released their resources.
    ///
    /// @param attempt counts from 0; later attempts wait longer
    void retryAfterCleanup(int attempt, Runnable action);

    /// Counts a message for the service map.
    void onRouted(QueueView queue);

    /// Counts a message for the service map.
    void onDelivered(QueueView queue);
}
