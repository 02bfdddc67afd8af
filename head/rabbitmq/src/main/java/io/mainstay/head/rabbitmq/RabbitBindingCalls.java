package io.mainstay.head.rabbitmq;

import io.mainstay.common.MappedList;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Handles `/api/bindings`. A binding leads from an exchange (`e`) to a queue (`q`) or another
/// exchange (`e`).
final class RabbitBindingCalls {

    private static final int BODY_BYTES = 1 << 20;
    private static final String BINDINGS = "/api/bindings";
    private static final String VHOST_PATH = BINDINGS + "/{vhost}";
    private static final String TO_QUEUE = VHOST_PATH + "/e/{exchange}/q/{destination}";
    private static final String TO_EXCHANGE = VHOST_PATH + "/e/{exchange}/e/{destination}";

    private RabbitBindingCalls() {}

    static List<ManagementRoute> routes() {
        List<ManagementRoute> routes = new ArrayList<>();
        routes.add(
                ManagementRoute.get(
                        BINDINGS, RequiredUserTag.MANAGEMENT, RabbitBindingCalls::list));
        routes.add(
                ManagementRoute.get(
                        VHOST_PATH, RequiredUserTag.MANAGEMENT, RabbitBindingCalls::list));
        for (boolean toExchange : new boolean[] {false, true}) {
            String between = toExchange ? TO_EXCHANGE : TO_QUEUE;
            String one = between + "/{properties}";
            routes.add(
                    ManagementRoute.get(
                            between,
                            RequiredUserTag.MANAGEMENT,
                            request ->
                                    request.respondList(
                                            toJson(bindingsBetween(request, toExchange)))));
            routes.add(
                    ManagementRoute.post(
                            between,
                            RequiredUserTag.MANAGEMENT,
                            request -> bind(request, toExchange)));
            routes.add(
                    ManagementRoute.get(
                            one,
                            RequiredUserTag.MANAGEMENT,
                            request ->
                                    request.respondItem(
                                            RabbitJsonViews.binding(
                                                    findBinding(request, toExchange)))));
            routes.add(
                    ManagementRoute.delete(
                            one,
                            RequiredUserTag.MANAGEMENT,
                            request -> unbind(request, toExchange)));
        }
        return routes;
    }

    static List<Map<String, @Nullable Object>> toJson(List<BindingView> bindings) {
        return MappedList.of(bindings, RabbitJsonViews::binding);
    }

    private static void list(RabbitRequest request) throws ManagementApiException {
        List<BindingView> items = new ArrayList<>();
        for (VhostView vhost : request.requestedVhosts()) {
            vhost.queues().forEach(queue -> items.add(RabbitJsonViews.defaultBinding(queue)));
            items.addAll(vhost.bindings());
        }
        request.respondList(toJson(items));
    }

    /// The source must exist. A missing destination gives an empty list, as in RabbitMQ.
    private static List<BindingView> bindingsBetween(RabbitRequest request, boolean toExchange)
            throws ManagementApiException {
        VhostView vhost = request.vhost();
        String source = RabbitExchangeCalls.requireExchange(request).name();
        String part = request.pathParam("destination");
        String destination = toExchange ? RabbitExchangeCalls.nameFromPath(part) : part;
        if (source.isEmpty()) {
            QueueView queue = toExchange ? null : vhost.queue(destination);
            return queue == null ? List.of() : List.of(RabbitJsonViews.defaultBinding(queue));
        }
        return vhost.bindingsTo(destination, toExchange).stream()
                .filter(binding -> binding.source().equals(source))
                .toList();
    }

    private static BindingView findBinding(RabbitRequest request, boolean toExchange)
            throws ManagementApiException {
        String key = request.pathParam("properties");
        List<BindingView> all = bindingsBetween(request, toExchange);
        for (BindingView binding : all) {
            if (binding.propertiesKey().equals(key)) {
                return binding;
            }
        }
        // If the client escaped the key only once, decoding leaves the plain routing key.
        for (BindingView binding : all) {
            if (binding.arguments().isEmpty() && binding.routingKey().equals(key)) {
                return binding;
            }
        }
        throw ManagementApiException.notFound();
    }

    private static void bind(RabbitRequest request, boolean toExchange)
            throws ManagementApiException {
        String source = RabbitExchangeCalls.nameFromPath(request.pathParam("exchange"));
        String part = request.pathParam("destination");
        String destination = toExchange ? RabbitExchangeCalls.nameFromPath(part) : part;
        request.checkPermission(Operation.WRITE, destination);
        request.checkPermission(Operation.READ, source);
        request.readBody(
                BODY_BYTES,
                body -> {
                    String key = body.string("routing_key", "");
                    FieldTable arguments = body.table("arguments");
                    String vhost = request.pathParam(ManagementRoute.VHOST);
                    ManagementPermissionChecks.checkTopic(request, source, Operation.READ, key);
                    request.changeTopology(
                            new TopologyChange.Bind(
                                    vhost, source, destination, toExchange, key, arguments),
                            done -> {
                                request.http()
                                        .response()
                                        .putHeader(
                                                "Location",
                                                location(request, toExchange, key, arguments));
                                request.respondEmpty(201);
                            });
                });
    }

    /// Returns the location relative to the request path, as RabbitMQ does.
    private static String location(
            RabbitRequest request, boolean toExchange, String key, FieldTable arguments)
            throws ManagementApiException {
        String properties =
                bindingsBetween(request, toExchange).stream()
                        .filter(b -> b.routingKey().equals(key) && b.arguments().equals(arguments))
                        .map(BindingView::propertiesKey)
                        .findFirst()
                        .orElse("~");
        return urlEncode(request.pathParam("destination")) + "/" + urlEncode(properties);
    }

    private static String urlEncode(String part) {
        return URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static void unbind(RabbitRequest request, boolean toExchange)
            throws ManagementApiException {
        BindingView binding = findBinding(request, toExchange);
        request.checkPermission(Operation.WRITE, binding.destination());
        request.checkPermission(Operation.READ, binding.source());
        ManagementPermissionChecks.checkTopic(
                request, binding.source(), Operation.READ, binding.routingKey());
        request.changeTopology(
                new TopologyChange.Unbind(
                        binding.vhost(),
                        binding.source(),
                        binding.destination(),
                        toExchange,
                        binding.routingKey(),
                        binding.arguments()),
                done -> request.respondEmpty(204));
    }
}
