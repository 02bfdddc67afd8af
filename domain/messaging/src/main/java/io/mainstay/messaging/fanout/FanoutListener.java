package io.mainstay.messaging.fanout;

import io.mainstay.messaging.message.StoredMessage;

/// Receives the messages of a [FanoutSubscriber], on its event loop.
public interface FanoutListener {
    /// Called once for a message, however many bindings match. If the client is too slow, the listener must drop the message or close the connection.
    void onMessage(StoredMessage message);

    /// Marks the end of a batch of messages, so that the listener can flush.
    default void onBatchEnd() {}

    /// Called when the node's queue is lost. The subscriber is then closed.
    void onFailed(String reason);
}
