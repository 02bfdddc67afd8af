package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// A queue, with its stats.
///
/// @param placement present only in a cluster
/// @param endOffset streams only: the offset of the next message
record QueueJson(
        String vhost,
        String name,
        String type,
        boolean durable,
        boolean autoDelete,
        boolean exclusive,
        String state,
        @JsonUnwrapped @Nullable QueuePlacementJson placement,
        long ready,
        long unacked,
        long bytes,
        int consumers,
        @Nullable Long endOffset,
        long published,
        long delivered,
        long acked,
        long redelivered,
        long duplicates,
        double publishRate,
        double deliverRate,
        double ackRate,
        String policy,
        String operatorPolicy,
        Map<String, @Nullable Object> arguments,
        @Nullable QueueSettingsJson settings,
        @Nullable DeadLetterProblem deadLetterProblem,
        @Nullable List<String> deadLetterSources) {

    private static final int MAX_LISTED_SOURCES = 20;

    /// Lists the first queues whose dead letter exchange is bound to `target`.
    static List<String> deadLetterSourcesOf(QueueView target, VhostView vhost) {
        Set<String> exchanges =
                vhost.bindingsTo(target.name(), false).stream()
                        .map(BindingView::source)
                        .collect(Collectors.toSet());
        return vhost.queues().stream()
                .filter(
                        queue ->
                                queue.id() != target.id()
                                        && queue.settings().deadLetterExchange()
                                                instanceof String exchange
                                        && (exchange.isEmpty()
                                                ? target.name()
                                                        .equals(
                                                                queue.settings()
                                                                        .deadLetterRoutingKey())
                                                : exchanges.contains(exchange)))
                .limit(MAX_LISTED_SOURCES)
                .map(QueueView::name)
                .toList();
    }
}
