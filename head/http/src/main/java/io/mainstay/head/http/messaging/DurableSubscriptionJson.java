package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.jms.DurableSubscription;
import io.mainstay.messaging.jms.JmsSubscription;

import org.jspecify.annotations.Nullable;

/// A durable JMS subscription.
record DurableSubscriptionJson(
        String name,
        String clientId,
        String topic,
        @Nullable String selector,
        boolean shared,
        boolean noLocal,
        String queue,
        int consumers,
        long ready,
        long unacked) {
    static DurableSubscriptionJson of(DurableSubscription subscription, Messaging messaging) {
        JmsSubscription definition = subscription.definition();
        QueueStats stats = messaging.stats(subscription.queue());
        return new DurableSubscriptionJson(
                subscription.name(),
                subscription.clientId(),
                definition.destination().name(),
                definition.selector(),
                definition.shared(),
                definition.noLocal(),
                subscription.queue().name(),
                stats.consumers(),
                stats.ready(),
                stats.unacked());
    }
}
