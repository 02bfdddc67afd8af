package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// A reason why the dead letters of a queue reach no other queue.
enum DeadLetterProblem {
    NO_EXCHANGE,

    /// The exchange has no binding and no alternate exchange.
    NO_BINDING,

    /// The dead letter routing key matches no binding.
    NO_ROUTE,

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
        if (vhost.bindingsFrom(name).isEmpty()
                && ExchangeSummaryJson.of(exchange).alternate().isEmpty()) {
            return NO_BINDING;
        }
        return queue.settings().deadLetterRoutingKey() instanceof String key
                        && isUnroutable(vhost, exchange, key)
                ? NO_ROUTE
                : null;
    }

    /// Returns false if the route depends on a message's headers.
    private static boolean isUnroutable(VhostView vhost, ExchangeView exchange, String key) {
        AtomicBoolean readsHeaders = new AtomicBoolean();
        List<QueueView> targets = new ArrayList<>();
        vhost.route(
                exchange,
                key,
                () -> {
                    readsHeaders.set(true);
                    return FieldTable.EMPTY;
                },
                targets);
        return targets.isEmpty() && !readsHeaders.get();
    }
}
