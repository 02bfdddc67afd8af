package io.mainstay.head.rabbitmq;

import io.mainstay.common.MappedList;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.RequestClient;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Handles `/api/queues`.
final class RabbitQueueCalls {

    /// Prefix of server-generated names.
    private static final String RESERVED_PREFIX = "amq.";

    private static final int BODY_BYTES = 1 << 20;
    private static final String QUEUES = "/api/queues";
    private static final String VHOST_PATH = QUEUES + "/{vhost}";
    private static final String QUEUE = VHOST_PATH + "/{queue}";

    private RabbitQueueCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(QUEUES, RequiredUserTag.MANAGEMENT, RabbitQueueCalls::list),
                // Added in RabbitMQ 3.13. It takes precedence over the virtual host route, as in
                // RabbitMQ.
                ManagementRoute.get(
                        QUEUES + "/detailed", RequiredUserTag.MANAGEMENT, RabbitQueueCalls::list),
                ManagementRoute.get(VHOST_PATH, RequiredUserTag.MANAGEMENT, RabbitQueueCalls::list),
                ManagementRoute.get(QUEUE, RequiredUserTag.MANAGEMENT, RabbitQueueCalls::show),
                ManagementRoute.put(QUEUE, RequiredUserTag.MANAGEMENT, RabbitQueueCalls::declare),
                ManagementRoute.delete(QUEUE, RequiredUserTag.MANAGEMENT, RabbitQueueCalls::delete),
                ManagementRoute.delete(
                        QUEUE + "/contents", RequiredUserTag.MANAGEMENT, RabbitQueueCalls::purge),
                ManagementRoute.post(
                        QUEUE + "/actions",
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitQueueCalls::runAction),
                ManagementRoute.get(
                        QUEUE + "/bindings",
                        RequiredUserTag.MANAGEMENT,
                        RabbitQueueCalls::listBindings));
    }

    private static void list(RabbitRequest request) throws ManagementApiException {
        List<Supplier<Map<String, @Nullable Object>>> items = new ArrayList<>();
        for (VhostView vhost : request.requestedVhosts()) {
            for (QueueView queue : vhost.queues()) {
                items.add(() -> RabbitQueueJson.of(queue, vhost, request.services()));
            }
        }
        request.respondList(MappedList.of(items, Supplier::get));
    }

    /// Returns the queue named in the path.
    static QueueView requireQueue(RabbitRequest request) throws ManagementApiException {
        QueueView queue = request.vhost().queue(request.pathParam("queue"));
        if (queue == null) {
            throw ManagementApiException.notFound();
        }
        return queue;
    }

    private static void show(RabbitRequest request) throws ManagementApiException {
        QueueView queue = requireQueue(request);
        request.await(
                request.services().messaging().clients().clusterConnections(),
                clients -> {
                    Map<String, @Nullable Object> fields =
                            RabbitQueueJson.of(queue, request.vhost(), request.services());
                    fields.put(
                            "consumer_details",
                            RabbitConnectionCalls.consumersOf(
                                    request,
                                    queue,
                                    RabbitConnectionCalls.requireComplete(clients)));
                    fields.put("deliveries", List.of());
                    fields.put("incoming", List.of());
                    request.respondItem(fields);
                });
    }

    private static void declare(RabbitRequest request) throws ManagementApiException {
        String name = request.pathParam("queue");
        request.checkPermission(Operation.CONFIGURE, name);
        if (name.startsWith(RESERVED_PREFIX) && request.vhost().queue(name) == null) {
            throw ManagementApiException.notAuthorised(
                    "ACCESS_REFUSED - queue name '%s' contains reserved prefix 'amq.*'"
                            .formatted(name));
        }
        request.readBody(
                BODY_BYTES,
                body -> {
                    FieldTable arguments = body.table("arguments");
                    ManagementPermissionChecks.checkQueueArguments(request, name, arguments);
                    boolean isNew = request.vhost().queue(name) == null;
                    request.changeTopology(
                            new TopologyChange.DeclareQueue(
                                    request.pathParam(ManagementRoute.VHOST),
                                    name,
                                    body.bool("durable", false),
                                    body.bool("auto_delete", false),
                                    "",
                                    arguments),
                            done -> request.respondEmpty(isNew && done.changed() ? 201 : 204));
                });
    }

    private static void delete(RabbitRequest request) throws ManagementApiException {
        QueueView queue = requireNotExclusive(requireQueue(request));
        request.checkPermission(Operation.CONFIGURE, queue.name());
        boolean ifUnused = request.flag("if-unused");
        boolean ifEmpty = request.flag("if-empty");
        client(request).delete(queue, ifUnused, ifEmpty, responder(request));
    }

    private static void purge(RabbitRequest request) throws ManagementApiException {
        QueueView queue = requireNotExclusive(requireQueue(request));
        request.checkPermission(Operation.READ, queue.name());
        client(request).purge(queue, responder(request));
    }

    /// Returns a client whose callbacks respond with an error if they throw.
    static RequestClient client(RabbitRequest request) {
        return new RequestClient(
                request.services().messaging(),
                request.onLoop(Runnable::run)::accept,
                "management API request by " + request.caller().name());
    }

    /// Rejects an exclusive queue, which only its owning connection may use.
    static QueueView requireNotExclusive(QueueView queue) throws ManagementApiException {
        if (queue.isExclusive()) {
            throw ManagementApiException.badRequest(
                    "405 RESOURCE_LOCKED - cannot obtain exclusive access to locked queue '%s' in vhost '%s'"
                            .formatted(queue.name(), queue.vhost()));
        }
        return queue;
    }

    private static Consumer<CountOutcome> responder(RabbitRequest request) {
        return request.guarded(
                outcome -> {
                    switch (outcome) {
                        case CountOutcome.Done done -> request.respondEmpty(204);
                        case CountOutcome.Rejected(var reason, String message) ->
                                throw RabbitErrorMapper.toException(reason, message);
                    }
                });
    }

    /// Accepts `sync` and `cancel_sync` as no-ops. They apply to mirrored queues, which RabbitMQ
    /// has removed. RabbitMQ has no other actions.
    private static void runAction(RabbitRequest request) throws ManagementApiException {
        requireQueue(request);
        request.readBody(
                BODY_BYTES,
                body -> {
                    String action = body.requiredString("action");
                    if (!action.equals("sync") && !action.equals("cancel_sync")) {
                        throw ManagementApiException.badRequest(
                                "Unknown action '%s', allowed: sync, cancel_sync (both are no-ops, because queues are not mirrored)"
                                        .formatted(action));
                    }
                    request.respondEmpty(204);
                });
    }

    private static void listBindings(RabbitRequest request) throws ManagementApiException {
        QueueView queue = requireQueue(request);
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        items.add(RabbitJsonViews.binding(RabbitJsonViews.defaultBinding(queue)));
        for (BindingView binding : request.vhost().bindingsTo(queue.name(), false)) {
            items.add(RabbitJsonViews.binding(binding));
        }
        request.respondList(items);
    }
}
