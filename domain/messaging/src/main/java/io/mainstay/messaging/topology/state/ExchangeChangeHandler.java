package io.mainstay.messaging.topology.state;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeleteExchange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.topology.rules.EquivalenceRules;
import io.mainstay.messaging.topology.rules.ExchangeRules;
import io.mainstay.messaging.topology.rules.RabbitResourceNames;
import io.mainstay.messaging.topology.rules.TopologyLimits;

import java.util.function.Supplier;

/// Applies exchange declarations and deletions to the topology state.
final class ExchangeChangeHandler {

    private final TopologyState state;
    private final Supplier<SlotMap> slots;

    ExchangeChangeHandler(TopologyState state, Supplier<SlotMap> slots) {
        this.state = state;
        this.slots = slots;
    }

    Result<TopologyUpdate> declare(long offset, DeclareExchange request) {
        VhostState vhost = state.vhost(request.vhost());
        if (vhost == null) {
            return TopologyRejections.vhostNotFound(request.vhost());
        }
        Rejected<TopologyUpdate> rejection = ExchangeRules.validateType(request);
        if (rejection == null && request.name().isEmpty()) {
            rejection = ExchangeRules.defaultExchangeRejection();
        }
        ExchangeView current = vhost.exchange(request.name());
        if (rejection == null) {
            rejection =
                    current == null
                            ? ExchangeRules.validate(request)
                            : EquivalenceRules.compare(current, request);
        }
        if (rejection != null) {
            return rejection;
        }
        if (current != null) {
            return TopologyUpdate.UNCHANGED;
        }
        if (state.exchangeCount() >= TopologyLimits.MAX_EXCHANGES) {
            String resource = RabbitResourceNames.exchange(request.vhost(), request.name());
            return TopologyRejections.limitReached(
                    resource, "exchanges", TopologyLimits.MAX_EXCHANGES);
        }
        vhost.add(newView(offset, request));
        return TopologyUpdate.CHANGED;
    }

    private ExchangeView newView(long offset, DeclareExchange request) {
        return new ExchangeView(
                request.vhost(),
                request.name(),
                request.type(),
                Check.present(
                        ExchangeRules.routing(request.type(), request.arguments()),
                        "Unknown exchange type %s",
                        request.type()),
                request.type().equals(ExchangeRules.DELAYED)
                        ? ExchangeRules.delayQueue(
                                state.newQueueId(offset),
                                slots.get().groupOf(request.vhost(), request.name()),
                                request.vhost(),
                                request.name(),
                                request.durable())
                        : null,
                request.durable(),
                request.autoDelete(),
                request.internal(),
                request.arguments(),
                "",
                "");
    }

    Result<TopologyUpdate> delete(DeleteExchange request) {
        if (request.name().isEmpty()) {
            return ExchangeRules.defaultExchangeRejection();
        }
        String resource = RabbitResourceNames.exchange(request.vhost(), request.name());
        if (ExchangeRules.isReserved(request.name())) {
            return new Rejected<>(
                    MessagingError.ACCESS_REFUSED,
                    "deletion of system " + resource + " not allowed");
        }
        VhostState vhost = state.vhost(request.vhost());
        ExchangeView current = vhost == null ? null : vhost.exchange(request.name());
        if (vhost == null || current == null) {
            return TopologyUpdate.UNCHANGED;
        }
        if (request.ifUnused() && vhost.hasBindingsFrom(request.name())) {
            return new Rejected<>(MessagingError.PRECONDITION_FAILED, resource + " in use");
        }
        vhost.remove(current);
        return TopologyUpdate.CHANGED;
    }
}
