package io.mainstay.head.rabbitmq;

import io.mainstay.common.MappedList;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Handles `/api/exchanges`. In a path, the default exchange is named `amq.default`.
final class RabbitExchangeCalls {

    static final String DEFAULT = "amq.default";
    private static final int BODY_BYTES = 1 << 20;
    private static final String EXCHANGES = "/api/exchanges";
    private static final String VHOST_PATH = EXCHANGES + "/{vhost}";
    private static final String EXCHANGE = VHOST_PATH + "/{exchange}";

    private RabbitExchangeCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(
                        EXCHANGES, RequiredUserTag.MANAGEMENT, RabbitExchangeCalls::list),
                ManagementRoute.get(
                        VHOST_PATH, RequiredUserTag.MANAGEMENT, RabbitExchangeCalls::list),
                ManagementRoute.get(
                        EXCHANGE, RequiredUserTag.MANAGEMENT, RabbitExchangeCalls::show),
                ManagementRoute.put(
                        EXCHANGE, RequiredUserTag.MANAGEMENT, RabbitExchangeCalls::declare),
                ManagementRoute.delete(
                        EXCHANGE, RequiredUserTag.MANAGEMENT, RabbitExchangeCalls::delete),
                ManagementRoute.get(
                        EXCHANGE + "/bindings/source",
                        RequiredUserTag.MANAGEMENT,
                        RabbitExchangeCalls::sourceBindings),
                ManagementRoute.get(
                        EXCHANGE + "/bindings/destination",
                        RequiredUserTag.MANAGEMENT,
                        RabbitExchangeCalls::destinationBindings));
    }

    /// Converts a path segment to an exchange name.
    static String nameFromPath(String segment) {
        return segment.equals(DEFAULT) ? "" : segment;
    }

    /// Returns the exchange named in the path.
    static ExchangeView requireExchange(RabbitRequest request) throws ManagementApiException {
        ExchangeView exchange =
                request.vhost().exchange(nameFromPath(request.pathParam("exchange")));
        if (exchange == null) {
            throw ManagementApiException.notFound();
        }
        return exchange;
    }

    private static void list(RabbitRequest request) throws ManagementApiException {
        ManagementServices services = request.services();
        List<ExchangeView> items = new ArrayList<>();
        request.requestedVhosts().forEach(vhost -> items.addAll(vhost.exchanges()));
        request.respondList(
                MappedList.of(items, exchange -> RabbitJsonViews.exchange(exchange, services)));
    }

    private static void show(RabbitRequest request) throws ManagementApiException {
        Map<String, @Nullable Object> fields =
                RabbitJsonViews.exchange(requireExchange(request), request.services());
        fields.put("incoming", List.of());
        fields.put("outgoing", List.of());
        request.respondItem(fields);
    }

    private static void declare(RabbitRequest request) throws ManagementApiException {
        String name = nameFromPath(request.pathParam("exchange"));
        request.checkPermission(Operation.CONFIGURE, name);
        request.readBody(
                BODY_BYTES,
                body -> {
                    FieldTable arguments = body.table("arguments");
                    ManagementPermissionChecks.checkAlternateExchange(request, name, arguments);
                    boolean isNew = request.vhost().exchange(name) == null;
                    request.changeTopology(
                            new TopologyChange.DeclareExchange(
                                    request.pathParam(ManagementRoute.VHOST),
                                    name,
                                    body.string("type", "direct"),
                                    body.bool("durable", false),
                                    body.bool("auto_delete", false),
                                    body.bool("internal", false),
                                    arguments),
                            done -> request.respondEmpty(isNew && done.changed() ? 201 : 204));
                });
    }

    private static void delete(RabbitRequest request) throws ManagementApiException {
        ExchangeView exchange = requireExchange(request);
        request.checkPermission(Operation.CONFIGURE, exchange.name());
        request.changeTopology(
                new TopologyChange.DeleteExchange(
                        exchange.vhost(), exchange.name(), request.flag("if-unused")),
                done -> request.respondEmpty(204));
    }

    private static void sourceBindings(RabbitRequest request) throws ManagementApiException {
        ExchangeView exchange = requireExchange(request);
        request.respondList(
                RabbitBindingCalls.toJson(sourceBindings(request.vhost(), exchange.name())));
    }

    private static void destinationBindings(RabbitRequest request) throws ManagementApiException {
        ExchangeView exchange = requireExchange(request);
        request.respondList(
                RabbitBindingCalls.toJson(request.vhost().bindingsTo(exchange.name(), true)));
    }

    /// Includes the implicit bindings of the default exchange, which are not stored.
    private static List<BindingView> sourceBindings(VhostView vhost, String exchange) {
        if (!exchange.isEmpty()) {
            return vhost.bindingsFrom(exchange);
        }
        List<BindingView> bindings = new ArrayList<>();
        for (QueueView queue : vhost.queues()) {
            bindings.add(RabbitJsonViews.defaultBinding(queue));
        }
        return bindings;
    }
}
