package io.mainstay.messaging.topology.service;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.topology.rules.ColocationArgument;
import io.mainstay.messaging.topology.rules.EquivalenceRules;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/// Recognizes a declaration that changes nothing, and so needs a read instead of a log entry.
///
/// That excludes what the broker deletes by itself: such a deletion may be proposed already, and the
/// declaration must follow it in the log.
final class RepeatedDeclaration {

    private RepeatedDeclaration() {}

    /// Returns null if the change needs a log entry.
    static @Nullable Result<TopologyUpdate> outcomeOf(TopologyChange change, TopologyView view) {
        return switch (change) {
            case DeclareQueue request
                    when view.vhost(request.vhost()) instanceof VhostView vhost
                            && vhost.queue(request.name()) instanceof QueueView current
                            && isRepeated(current, request) ->
                    new Result.Applied<>(new TopologyUpdate(current, false));
            case DeclareExchange request
                    when view.vhost(request.vhost()) instanceof VhostView vhost
                            && vhost.exchange(request.name()) instanceof ExchangeView current
                            && isRepeated(current, request) ->
                    TopologyUpdate.UNCHANGED;
            default -> null;
        };
    }

    private static boolean isRepeated(QueueView current, DeclareQueue request) {
        return current.durable()
                && !current.autoDelete()
                && current.owner().isEmpty()
                && current.settings().expiresMs() == QueueSettings.DEFAULT.expiresMs()
                && EquivalenceRules.compare(current, request) == null
                && Objects.equals(
                        ColocationArgument.partnerOf(current.arguments()),
                        ColocationArgument.partnerOf(request.arguments()));
    }

    private static boolean isRepeated(ExchangeView current, DeclareExchange request) {
        return current.durable()
                && !current.autoDelete()
                && !current.name().isEmpty()
                && EquivalenceRules.compare(current, request) == null;
    }
}
