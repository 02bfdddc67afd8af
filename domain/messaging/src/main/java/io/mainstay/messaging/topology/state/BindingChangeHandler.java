package io.mainstay.messaging.topology.state;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyChange.Unbind;
import io.mainstay.messaging.api.TopologyUpdate;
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

    Result<TopologyUpdate> bind(Bind request) {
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
        Rejected<TopologyUpdate> rejection = BindingRules.validate(source.routing(), request);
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
            return TopologyUpdate.UNCHANGED;
        }
        if (state.bindingCount() >= TopologyLimits.MAX_BINDINGS) {
            return TopologyRejections.limitReached(
                    "a binding", "bindings", TopologyLimits.MAX_BINDINGS);
        }
        vhost.add(binding);
        return TopologyUpdate.CHANGED;
    }

    Result<TopologyUpdate> unbind(Unbind request) {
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
            return TopologyUpdate.UNCHANGED;
        }
        vhost.remove(binding);
        return TopologyUpdate.CHANGED;
    }

    private static boolean involvesDefaultExchange(
            String source, String destination, boolean toExchange) {
        return source.isEmpty() || (toExchange && destination.isEmpty());
    }
}
