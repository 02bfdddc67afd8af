package io.mainstay.messaging.api;

/// Receives the deliveries and lifecycle events of a subscription, on the event loop.
public interface DeliveryListener {

    /// Called when the subscription is established. Deliveries follow.
    void onSubscribed(QueueConsumer consumer);

    /// Called when the subscription is rejected. No deliveries follow.
    void onRejected(QueueConsumer consumer, MessagingError reason, String message);

    /// Delivers a message. The listener may retain its bytes but must not modify them.
    void onDelivery(QueueConsumer consumer, Delivery delivery);

    /// Called after [QueueConsumer#isStandby] has changed at a leader on this node.
    default void onStandbyChanged(QueueConsumer consumer) {}

    /// Marks the end of a batch of deliveries, so that the listener can flush.
    void onDeliveryBatchEnd();

    /// Called when the server cancels the subscription because the queue was deleted.
    void onCancelled(QueueConsumer consumer, String reason);

    /// Called when the subscription ends because this node no longer leads the queue, or the
    /// queue's raft group is out of service.
    default void onQueueUnavailable(QueueConsumer consumer, String reason) {
        onCancelled(consumer, reason);
    }

    /// Called when a delivery is not settled in time. The delivery remains unacked. The listener
    /// should close the consumer and requeue its messages; otherwise it is called again after the
    /// same timeout.
    ///
    /// @param timeoutMs the timeout that expired
    void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs);
}
