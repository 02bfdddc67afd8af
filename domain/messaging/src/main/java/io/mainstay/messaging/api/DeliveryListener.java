package io.mainstay.messaging.api;

/// Hears what a subscription brings, on the event loop.
public interface DeliveryListener {

    /// Deliveries come from now on.
    void onSubscribed(QueueConsumer consumer);

    /// Nothing comes; the subscription does not exist.
    void onRejected(QueueConsumer consumer, TopologyOutcome.Reason reason, String message);

    /// A message. Its bytes may be kept, but not changed.
    void onDelivery(QueueConsumer consumer, Delivery delivery);

    /// A round of deliveries is over: flush.
    void onDeliveryBatchEnd();

    /// The subscription ended without being cancelled by its owner: the queue was deleted.
    void onCancelled(QueueConsumer consumer, String reason);

    /// The subscription ended since this node does not lead the queue any more, or its raft group is out of service.
    default void onQueueUnavailable(QueueConsumer consumer, String reason) {
        onCancelled(consumer, reason);
    }

    /// A delivery was not settled in time. It is still in hand: the listener ends the consumer and gives back what it holds, or is told again after as long.
    ///
    /// @param timeoutMs the time that it had
    void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs);
}
