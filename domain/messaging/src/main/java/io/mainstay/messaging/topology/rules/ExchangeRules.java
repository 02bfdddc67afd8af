package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.ExchangeView.Routing;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTypeNames;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/// Validates exchange declarations.
public final class ExchangeRules {

    public static final String ALTERNATE = "alternate-exchange";
    public static final String DELAYED = "x-delayed-message";
    static final String DELAYED_TYPE = "x-delayed-type";
    private static final String RESERVED_PREFIX = "amq.";
    private static final Set<String> HASH_PROPERTIES =
            Set.of("correlation_id", "message_id", "timestamp");

    private ExchangeRules() {}

    /// Returns the routing algorithm of an exchange type, or `null` if the type is unknown.
    public static @Nullable Routing routing(String type, FieldTable arguments) {
        if (type.equals(DELAYED)) {
            return arguments.get(DELAYED_TYPE) instanceof String inner
                    ? routingOfBasicType(inner)
                    : null;
        }
        return routingOfBasicType(type);
    }

    private static @Nullable Routing routingOfBasicType(String type) {
        return switch (type) {
            case "direct" -> Routing.DIRECT;
            case "fanout" -> Routing.FANOUT;
            case "topic" -> Routing.TOPIC;
            case "headers" -> Routing.HEADERS;
            case "x-consistent-hash" -> Routing.CONSISTENT_HASH;
            default -> null;
        };
    }

    /// Creates the view of the internal queue that holds a delayed exchange's messages.
    public static QueueView delayQueue(
            long id, int group, String vhost, String exchange, boolean durable) {
        return new QueueView(
                id,
                group,
                vhost,
                exchange,
                QueueView.Type.DELAYED,
                durable,
                false,
                "",
                FieldTable.EMPTY,
                QueueSettings.DEFAULT,
                "",
                "");
    }

    public static boolean isScheduler(DeclareExchange request) {
        return request.equals(ScheduledDelivery.declaration(request.vhost()));
    }

    /// Whether the name is reserved for the broker.
    public static boolean isReserved(String name) {
        return name.startsWith(RESERVED_PREFIX);
    }

    public static Rejected<TopologyUpdate> defaultExchangeRejection() {
        return new Rejected<>(
                MessagingError.ACCESS_REFUSED, "operation not permitted on the default exchange");
    }

    /// Rejects an unknown type, whether or not the exchange exists. Returns `null` if the type is
    /// known.
    public static @Nullable Rejected<TopologyUpdate> validateType(DeclareExchange request) {
        return request.type().equals(DELAYED) || routingOfBasicType(request.type()) != null
                ? null
                : new Rejected<>(
                        MessagingError.COMMAND_INVALID,
                        "unknown exchange type '" + request.type() + "'");
    }

    /// Validates the declaration of a new exchange. Returns `null` if it is valid.
    public static @Nullable Rejected<TopologyUpdate> validate(DeclareExchange request) {
        if (isReserved(request.name()) && !isScheduler(request)) {
            return new Rejected<>(
                    MessagingError.ACCESS_REFUSED,
                    "exchange name '" + request.name() + "' contains reserved prefix 'amq.*'");
        }
        FieldTable arguments = request.arguments();
        Object alternate = arguments.get(ALTERNATE);
        if (alternate != null && !(alternate instanceof String)) {
            return preconditionFailed(
                    "invalid type '%s' for arg '%s' in %s"
                            .formatted(
                                    FieldTypeNames.name(alternate),
                                    ALTERNATE,
                                    RabbitResourceNames.exchange(request.vhost(), request.name())));
        }
        Routing routing = routing(request.type(), arguments);
        if (routing == null) {
            return preconditionFailed(
                    "Invalid argument, '" + DELAYED_TYPE + "' must be an existing exchange type");
        }
        return routing == Routing.CONSISTENT_HASH ? validateHashArguments(arguments) : null;
    }

    private static @Nullable Rejected<TopologyUpdate> validateHashArguments(FieldTable arguments) {
        Object header = arguments.get("hash-header");
        Object property = arguments.get("hash-property");
        if (header != null && property != null) {
            return preconditionFailed("hash-header and hash-property are mutually exclusive");
        }
        if (property != null && !HASH_PROPERTIES.contains(FieldValueFormatter.format(property))) {
            return preconditionFailed(
                    "Unsupported property: " + FieldValueFormatter.format(property));
        }
        return header == null || header instanceof String
                ? null
                : preconditionFailed(
                        "hash-header must be a string, not " + FieldTypeNames.name(header));
    }

    private static Rejected<TopologyUpdate> preconditionFailed(String message) {
        return new Rejected<>(MessagingError.PRECONDITION_FAILED, message);
    }
}
