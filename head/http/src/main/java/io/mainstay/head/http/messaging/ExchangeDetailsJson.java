package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

/// An exchange, with the number of its bindings.
///
/// @param messagesDelayed present only for a delayed-message exchange
record ExchangeDetailsJson(
        @JsonUnwrapped ExchangeSummaryJson summary,
        int bindingsFrom,
        int bindingsTo,
        @Nullable Long messagesDelayed) {

    static ExchangeDetailsJson of(ExchangeView exchange, VhostView vhost, Messaging messaging) {
        QueueView delayQueue = exchange.delayQueue();
        return new ExchangeDetailsJson(
                ExchangeSummaryJson.of(exchange),
                vhost.bindingsFrom(exchange.name()).size(),
                vhost.bindingsTo(exchange.name(), true).size(),
                delayQueue == null ? null : messaging.stats(delayQueue).ready());
    }
}
