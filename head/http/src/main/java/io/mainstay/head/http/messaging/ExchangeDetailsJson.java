package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// An exchange, with the number of its bindings.
///
/// @param messagesDelayed present only for a delayed-message exchange
/// @param deadLetterQueues the first of the queues whose dead letter exchange it is
record ExchangeDetailsJson(
        @JsonUnwrapped ExchangeSummaryJson summary,
        int bindingsFrom,
        int bindingsTo,
        @Nullable Long messagesDelayed,
        List<String> deadLetterQueues) {

    private static final int MAX_LISTED_QUEUES = 20;

    static ExchangeDetailsJson of(ExchangeView exchange, VhostView vhost, Messaging messaging) {
        QueueView delayQueue = exchange.delayQueue();
        return new ExchangeDetailsJson(
                ExchangeSummaryJson.of(exchange),
                vhost.bindingsFrom(exchange.name()).size(),
                vhost.bindingsTo(exchange.name(), true).size(),
                delayQueue == null ? null : messaging.stats(delayQueue).ready(),
                vhost.queues().stream()
                        .filter(
                                queue ->
                                        exchange.name()
                                                .equals(queue.settings().deadLetterExchange()))
                        .map(QueueView::name)
                        .sorted()
                        .limit(MAX_LISTED_QUEUES)
                        .toList());
    }
}
