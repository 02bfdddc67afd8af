package io.mainstay.messaging.topology.state;

import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyChange.Unbind;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Done;
import io.mainstay.messaging.api.TopologyOutcome.Rejected;
import io.mainstay.messaging.topology.rules.BindingPropertiesKey;
import io.mainstay.messaging.topology.rules.BindingRules;
import io.mainstay.messaging.topology.rules.ExchangeRules;
import io.mainstay.messaging.topology.rules.RabbitResourceNames;
import io.mainstay.messaging.topology.rules.TopologyLimits;

/// Applies bind and unbind requests to the topology state.
final class BindingChangeHandler {

    private final TopologyState state;

    BindingChangeHandler(TopologyState state) {
        this.state = state;
    }

    TopologyOutcome bind(Bind request) {
        if (involvesDefaultExchange(
                request.source(), request.destination(), request.toExchange())) {
            return ExchangeRules.defaultExchangeRejection();
        }
        VhostState vhost = state.vhost(request.vhost());
        if (vhost == null) {
            return TopologyRejections.vhostNotFound(request.vhost());
        }
        ExchangeView source = vhost.exchange(request.source());
        if (source == null) {
            return TopologyRejections.notFound(
                    RabbitResourceNames.exchange(request.vhost(), request.source()));
        }
        if (request.toExchange() && vhost.exchange(request.destination()) == null) {
            return TopologyRejections.notFound(
                    RabbitResourceNames.exchange(request.vhost(), request.destination()));
        }
        if (!request.toExchange() && vhost.queue(request.destination()) == null) {
            return TopologyRejections.notFound(
                    RabbitResourceNames.queue(request.vhost(), request.destination()));
        }
        Rejected rejection = BindingRules.validate(source.routing(), request);
        if (rejection != null) {
            return rejection;
        }
        BindingView binding =
                new BindingView(
                        request.vhost(),
                        request.source(),
                        request.destination(),
                        request.toExchange(),
                        request.routingKey(),
                        request.arguments(),
                        BindingPropertiesKey.of(request.routingKey(), request.arguments()));
        if (vhost.hasBinding(binding)) {
            return Done.UNCHANGED;
        }
        if (state.bindingCount() >= TopologyLimits.MAX_BINDINGS) {
            return TopologyRejections.limitReached(
                    "a binding", "bindings", TopologyLimits.MAX_BINDINGS);
        }
        vhost.add(binding);
        return Done.CHANGED;
    }

    TopologyOutcome unbind(Unbind request) {
        if (involvesDefaultExchange(
                request.source(), request.destination(), request.toExchange())) {
            return ExchangeRules.defaultExchangeRejection();
        }
        VhostState vhost = state.vhost(request.vhost());
        BindingView binding =
                new BindingView(
                        request.vhost(),
                        request.source(),
                        request.destination(),
                        request.toExchange(),
                        request.routingKey(),
                        request.arguments(),
                        BindingPropertiesKey.of(request.routingKey(), request.arguments()));
        if (vhost == null || !vhost.hasBinding(binding)) {
            return Done.UNCHANGED;
        }
        vhost.remove(binding);
        return Done.CHANGED;
    }

    private static boolean involvesDefaultExchange(
            String source, String destination, boolean toExchange) {
        return source.isEmpty() || (toExchange && destination.isEmpty());
    }
}
