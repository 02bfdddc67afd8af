package io.mainstay.messaging.api;

import io.mainstay.messaging.message.StoredMessage;

/// A message delivered to a consumer.
///
/// @param sequence the message's sequence number in the queue, or its offset in a stream
/// @param redelivered whether the message may have been delivered before
/// @param returns how many times the message was requeued, for `x-delivery-count`
public record Delivery(long sequence, boolean redelivered, int returns, StoredMessage message) {

    /// Returns the number of earlier deliveries, as JMS counts them.
    public int redeliveries() {
        return Math.max(returns, redelivered ? 1 : 0);
    }
}
