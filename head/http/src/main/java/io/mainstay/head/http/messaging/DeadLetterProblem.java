package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

/// A reason why the dead letters of a queue reach no other queue.
enum DeadLetterProblem {
    NO_EXCHANGE,

    /// The exchange has no binding and no alternate exchange.
    NO_BINDING,

    /// The exchange is the default one, and no queue has the name of the routing key.
    NO_QUEUE;

    /// Returns `null` if the queue has no dead letter exchange, or no known problem with it.
    static @Nullable DeadLetterProblem of(QueueView queue, VhostView vhost) {
        String name = queue.settings().deadLetterExchange();
        if (name == null) {
            return null;
        }
        if (name.isEmpty()) {
            return queue.settings().deadLetterRoutingKey() instanceof String key
                            && vhost.queue(key) == null
                    ? NO_QUEUE
                    : null;
        }
        ExchangeView exchange = vhost.exchange(name);
        if (exchange == null) {
            return NO_EXCHANGE;
        }
        return vhost.bindingsFrom(name).isEmpty()
                        && ExchangeSummaryJson.of(exchange).alternate().isEmpty()
                ? NO_BINDING
                : null;
    }
}
