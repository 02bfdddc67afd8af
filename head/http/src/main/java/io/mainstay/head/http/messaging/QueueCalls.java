package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueuePlacement;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.VhostView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/// `/api/v1/messaging/queues`: lists, declares, purges and deletes queues.
final class QueueCalls {

    private static final String QUEUES = "/api/v1/messaging/queues";
    private static final String QUEUE = QUEUES + "/{queue}";

    /// The prefix of server-generated queue names.
    private static final String RESERVED_PREFIX = "amq.";

    private final CounterRateTracker rates;

    /// @param rates confined to this head's event loop
    QueueCalls(CounterRateTracker rates) {
        this.rates = rates;
    }

    List<AdminRoute> routes(MessagingCallSupport support) {
        return List.of(
                support.vhostRoute(HttpMethod.GET, QUEUES, AdminPermission.READ, this::list),
                support.vhostRoute(HttpMethod.GET, QUEUE, AdminPermission.READ, this::show),
                support.vhostRoute(
                        HttpMethod.PUT, QUEUE, AdminPermission.CHANGE, QueueCalls::declare),
                support.vhostRoute(
                        HttpMethod.DELETE, QUEUE, AdminPermission.CHANGE, QueueCalls::delete),
                support.vhostRoute(
                        HttpMethod.POST,
                        QUEUE + "/purge",
                        AdminPermission.CHANGE,
                        QueueCalls::purge));
    }

    /// A queue and its stats, captured once per request because sorting reads them repeatedly.
    private record QueueSnapshot(
            QueueView view, QueueStats stats, boolean up, @Nullable QueuePlacement placement) {

        static QueueSnapshot of(QueueView queue, Messaging messaging) {
            return new QueueSnapshot(
                    queue,
                    messaging.stats(queue),
                    messaging.isAvailable(queue),
                    messaging.placement(queue));
        }
    }

    private void list(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        new ListPager<QueueSnapshot>(snapshot -> snapshot.view.name(), comparators(), this::toJson)
                .respond(
                        request,
                        vhost.queues().stream()
                                .map(queue -> QueueSnapshot.of(queue, messaging))
                                .toList());
    }

    private Map<String, Comparator<QueueSnapshot>> comparators() {
        return Map.of(
                "name", Comparator.comparing(snapshot -> snapshot.view.name()),
                "type", Comparator.comparing(snapshot -> snapshot.view.type()),
                "ready", Comparator.comparingLong(snapshot -> snapshot.stats.ready()),
                "unacked", Comparator.comparingLong(snapshot -> snapshot.stats.unacked()),
                "bytes", Comparator.comparingLong(snapshot -> snapshot.stats.bytes()),
                "consumers", Comparator.comparingInt(snapshot -> snapshot.stats.consumers()),
                "publishRate",
                        Comparator.comparingDouble(
                                snapshot ->
                                        rate(snapshot, "published", snapshot.stats.published())),
                "deliverRate",
                        Comparator.comparingDouble(
                                snapshot ->
                                        rate(snapshot, "delivered", snapshot.stats.delivered())),
                "ackRate",
                        Comparator.comparingDouble(
                                snapshot -> rate(snapshot, "acked", snapshot.stats.acked())));
    }

    private double rate(QueueSnapshot snapshot, String label, long value) {
        return rates.rate(label + " " + snapshot.view.id(), value);
    }

    private void show(AdminRequest request, Messaging messaging, VhostView vhost) {
        QueueView queue = MessagingCallSupport.findQueue(request, vhost);
        if (queue != null) {
            Map<String, @Nullable Object> fields = toJson(QueueSnapshot.of(queue, messaging));
            fields.put("settings", settingsJson(queue.settings()));
            request.respond(200, fields);
        }
    }

    /// Returns the effective settings from arguments and policies, omitting limits that are not
    /// set.
    private static Map<String, @Nullable Object> settingsJson(QueueSettings settings) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        putLimit(fields, "messageTtlMs", settings.messageTtlMs());
        putLimit(fields, "expiresMs", settings.expiresMs());
        putLimit(fields, "maxLength", settings.maxLength());
        putLimit(fields, "maxBytes", settings.maxBytes());
        if (settings.maxLength() >= 0 || settings.maxBytes() >= 0) {
            fields.put(
                    "overflow",
                    settings.overflow().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        if (settings.deadLetterExchange() != null) {
            fields.put("deadLetterExchange", settings.deadLetterExchange());
        }
        if (settings.deadLetterRoutingKey() != null) {
            fields.put("deadLetterRoutingKey", settings.deadLetterRoutingKey());
        }
        if (settings.maxPriority() > 0) {
            fields.put("maxPriority", settings.maxPriority());
        }
        if (settings.singleActiveConsumer()) {
            fields.put("singleActiveConsumer", true);
        }
        putLimit(fields, "deliveryLimit", settings.deliveryLimit());
        putLimit(fields, "maxAgeMs", settings.maxAgeMs());
        putLimit(fields, "consumerTimeoutMs", settings.consumerTimeoutMs());
        return fields;
    }

    private static void putLimit(Map<String, @Nullable Object> fields, String name, long value) {
        if (value != QueueSettings.NONE) {
            fields.put(name, value);
        }
    }

    private Map<String, @Nullable Object> toJson(QueueSnapshot snapshot) {
        QueueView queue = snapshot.view;
        QueueStats stats = snapshot.stats;
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("vhost", queue.vhost());
        fields.put("name", queue.name());
        fields.put("type", queue.type().name().toLowerCase(Locale.ROOT));
        fields.put("durable", queue.durable());
        fields.put("autoDelete", queue.autoDelete());
        fields.put("exclusive", queue.isExclusive());
        fields.put("state", snapshot.up ? "running" : "down");
        if (snapshot.placement != null) {
            fields.put("leader", snapshot.placement.leader());
            fields.put("members", snapshot.placement.members());
            fields.put("online", snapshot.placement.online());
        }
        fields.put("ready", stats.ready());
        fields.put("unacked", stats.unacked());
        fields.put("bytes", stats.bytes());
        fields.put("consumers", stats.consumers());
        if (queue.type() == QueueView.Type.STREAM) {
            fields.put("endOffset", stats.end());
        }
        fields.put("published", stats.published());
        fields.put("delivered", stats.delivered());
        fields.put("acked", stats.acked());
        fields.put("redelivered", stats.redelivered());
        fields.put("duplicates", stats.duplicates());
        fields.put("publishRate", rate(snapshot, "published", stats.published()));
        fields.put("deliverRate", rate(snapshot, "delivered", stats.delivered()));
        fields.put("ackRate", rate(snapshot, "acked", stats.acked()));
        fields.put("policy", queue.policy());
        fields.put("operatorPolicy", queue.operatorPolicy());
        fields.put("arguments", AdminFieldTableJson.toJson(queue.arguments()));
        return fields;
    }

    private static void declare(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        String name = request.pathParam(0);
        if (name.startsWith(RESERVED_PREFIX) && vhost.queue(name) == null) {
            throw new BadRequestException(
                    "name",
                    "queue name '" + name + "' is reserved",
                    "names that do not start with " + RESERVED_PREFIX);
        }
        request.readBody(
                MessagingCallSupport.BODY_BYTES,
                body -> {
                    TopologyChange declare =
                            new TopologyChange.DeclareQueue(
                                    vhost.name(),
                                    request.pathParam(0),
                                    body.booleanValue("durable", true),
                                    body.booleanValue("autoDelete", false),
                                    "",
                                    AdminFieldTableJson.fromJson(body.object("arguments")));
                    body.rejectUnknownFields();
                    MessagingCallSupport.change(
                            request, messaging, declare, "queue " + request.pathParam(0));
                });
    }

    private static void delete(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        boolean ifUnused = request.queryFlag("ifUnused");
        boolean ifEmpty = request.queryFlag("ifEmpty");
        QueueView queue = MessagingCallSupport.findNonExclusiveQueue(request, vhost);
        if (queue != null) {
            QueueSession session = MessagingCallSupport.openSession(request, messaging);
            session.delete(
                    queue,
                    ifUnused,
                    ifEmpty,
                    respondWithCount(request, session, "removal of queue " + queue.name()));
        }
    }

    private static void purge(AdminRequest request, Messaging messaging, VhostView vhost) {
        QueueView queue = MessagingCallSupport.findNonExclusiveQueue(request, vhost);
        if (queue != null && queue.type() == QueueView.Type.STREAM) {
            request.respondError(
                    409,
                    "PRECONDITION_FAILED",
                    "cannot purge stream '%s': it drops messages only by its age and size limits"
                            .formatted(queue.name()),
                    "");
        } else if (queue != null) {
            QueueSession session = MessagingCallSupport.openSession(request, messaging);
            session.purge(
                    queue, respondWithCount(request, session, "purge of queue " + queue.name()));
        }
    }

    private static Consumer<CountOutcome> respondWithCount(
            AdminRequest request, QueueSession session, String label) {
        return outcome -> {
            session.close();
            switch (outcome) {
                case CountOutcome.Done(long messages) -> {
                    AdminAuditLog.log(
                            request.principal(), label, "done, " + messages + " messages");
                    request.respond(200, Map.of("messages", messages));
                }
                case CountOutcome.Rejected(var reason, String message) -> {
                    AdminAuditLog.log(request.principal(), label, "rejected: " + message);
                    MessagingCallSupport.respondRejected(request, reason, message);
                }
            }
        };
    }
}
