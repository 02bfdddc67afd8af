package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.ExchangeView.Routing;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTypeNames;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/// Validates a binding against the routing type of its source exchange.
public final class BindingRules {

    private static final int MAX_WEIGHT = 10_000;
    private static final Set<String> MATCH_MODES = Set.of("all", "any", "all-with-x", "any-with-x");

    private BindingRules() {}

    /// Returns the rejection, or `null` if the binding is valid.
    public static @Nullable Rejected<TopologyUpdate> validate(Routing routing, Bind request) {
        String error =
                switch (routing) {
                    case HEADERS -> validateMatch(request.arguments().get("x-match"));
                    case CONSISTENT_HASH -> validateWeight(request.routingKey());
                    case DIRECT, FANOUT, TOPIC -> null;
                };
        return error == null ? null : new Rejected<>(MessagingError.PRECONDITION_FAILED, error);
    }

    /// Returns the number of buckets of a binding on a consistent-hash exchange: 1 to 10,000.
    public static int weight(String routingKey) {
        Integer weight = parseInteger(routingKey);
        return weight == null ? 1 : Math.clamp(weight, 1, MAX_WEIGHT);
    }

    private static @Nullable String validateMatch(@Nullable Object match) {
        if (match == null || (match instanceof String text && MATCH_MODES.contains(text))) {
            return null;
        }
        return match instanceof String
                ? "Invalid x-match field value %s; expected all, any, all-with-x, or any-with-x"
                        .formatted(FieldValueFormatter.formatAsTerm(match))
                : "Invalid x-match field type %s (value %s); expected longstr"
                        .formatted(
                                FieldTypeNames.name(match),
                                FieldValueFormatter.formatAsTerm(match));
    }

    private static @Nullable String validateWeight(String routingKey) {
        Integer weight = parseInteger(routingKey);
        if (weight == null) {
            return "The binding key must be an integer: "
                    + FieldValueFormatter.formatAsTerm(routingKey);
        }
        if (weight < 1) {
            return "The binding key must be greater than 0";
        }
        return weight > MAX_WEIGHT ? "The binding key must not exceed " + MAX_WEIGHT : null;
    }

    private static @Nullable Integer parseInteger(String text) {
        try {
            return Integer.valueOf(text);
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
