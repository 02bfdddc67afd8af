package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueuePlacement;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.node.ObjectNode;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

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
                support.vhostRoute(
                        HttpMethod.GET,
                        QUEUES,
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(QueueListJson.class),
                        this::list),
                support.vhostRoute(
                        HttpMethod.GET,
                        QUEUE,
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(QueueJson.class),
                        this::show),
                support.vhostRoute(
                        HttpMethod.PUT,
                        QUEUE,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        MessagingCallSupport.ifConfigurable(QueueCalls::declare)),
                support.vhostRoute(
                        HttpMethod.DELETE,
                        QUEUE,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(RemovedMessagesJson.class),
                        MessagingCallSupport.ifConfigurable(QueueCalls::delete)),
                support.vhostRoute(
                        HttpMethod.POST,
                        QUEUE + "/purge",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(RemovedMessagesJson.class),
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
        List<QueueSnapshot> all =
                vhost.queues().stream().map(queue -> QueueSnapshot.of(queue, messaging)).toList();
        var pager =
                new ListPager<QueueSnapshot, QueueJson>(
                        snapshot -> snapshot.view.name(),
                        comparators(),
                        snapshot -> toJson(snapshot, vhost, null));
        request.respond(200, new QueueListJson(totalsOf(vhost, all), pager.page(request, all)));
    }

    /// The sum of a counter falls when a queue is deleted.
    private QueueTotalsJson totalsOf(VhostView vhost, List<QueueSnapshot> all) {
        return new QueueTotalsJson(
                sum(all, QueueStats::ready),
                sum(all, QueueStats::unacked),
                sum(all, QueueStats::consumers),
                Math.max(
                        0,
                        rates.rate(
                                "published in " + vhost.name(), sum(all, QueueStats::published))),
                Math.max(
                        0,
                        rates.rate(
                                "delivered in " + vhost.name(), sum(all, QueueStats::delivered))));
    }

    private static long sum(List<QueueSnapshot> all, ToLongFunction<QueueStats> value) {
        return all.stream().map(QueueSnapshot::stats).mapToLong(value).sum();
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
            request.respond(
                    200,
                    toJson(
                            QueueSnapshot.of(queue, messaging),
                            vhost,
                            QueueSettingsJson.of(queue.settings())));
        }
    }

    private QueueJson toJson(
            QueueSnapshot snapshot, VhostView vhost, @Nullable QueueSettingsJson settings) {
        QueueView queue = snapshot.view;
        QueueStats stats = snapshot.stats;
        return new QueueJson(
                queue.vhost(),
                queue.name(),
                queue.type().name().toLowerCase(Locale.ROOT),
                queue.durable(),
                queue.autoDelete(),
                queue.isExclusive(),
                snapshot.up ? "running" : "down",
                snapshot.placement == null ? null : QueuePlacementJson.of(snapshot.placement),
                stats.ready(),
                stats.unacked(),
                stats.bytes(),
                stats.consumers(),
                queue.type() == QueueView.Type.STREAM ? stats.end() : null,
                stats.published(),
                stats.delivered(),
                stats.acked(),
                stats.redelivered(),
                stats.duplicates(),
                rate(snapshot, "published", stats.published()),
                rate(snapshot, "delivered", stats.delivered()),
                rate(snapshot, "acked", stats.acked()),
                queue.policy(),
                queue.operatorPolicy(),
                AdminFieldTableJson.toJson(queue.arguments()),
                settings,
                DeadLetterProblem.of(queue, vhost),
                settings == null ? null : QueueJson.deadLetterSourcesOf(queue, vhost));
    }

    private record QueueBody(
            @Default(flag = true) boolean durable, boolean autoDelete, ObjectNode arguments) {}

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
                QueueBody.class,
                body -> {
                    TopologyChange declare =
                            new TopologyChange.DeclareQueue(
                                    vhost.name(),
                                    request.pathParam(0),
                                    body.durable(),
                                    body.autoDelete(),
                                    "",
                                    AdminFieldTableJson.fromJson(body.arguments()));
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
            MessagingCallSupport.client(request, messaging)
                    .delete(
                            queue,
                            ifUnused,
                            ifEmpty,
                            respondWithCount(request, "removal of queue " + queue.name()));
        }
    }

    private static void purge(AdminRequest request, Messaging messaging, VhostView vhost) {
        if (!BoundUserVhostGuard.of(request, messaging)
                .authorize(vhost.name(), Operation.READ, request.pathParam(0))) {
            return;
        }
        QueueView queue = MessagingCallSupport.findNonExclusiveQueue(request, vhost);
        if (queue != null && queue.type() == QueueView.Type.STREAM) {
            request.respondError(
                    409,
                    "PRECONDITION_FAILED",
                    "cannot purge stream '%s': it drops messages only by its age and size limits"
                            .formatted(queue.name()),
                    "");
        } else if (queue != null) {
            MessagingCallSupport.client(request, messaging)
                    .purge(queue, respondWithCount(request, "purge of queue " + queue.name()));
        }
    }

    static Consumer<CountOutcome> respondWithCount(AdminRequest request, String label) {
        return outcome -> {
            switch (outcome) {
                case CountOutcome.Done(long messages) -> {
                    AdminAuditLog.log(
                            request.principal(), label, "done, " + messages + " messages");
                    request.respond(200, new RemovedMessagesJson(messages));
                }
                case CountOutcome.Rejected(var reason, String message) -> {
                    AdminAuditLog.log(request.principal(), label, "rejected: " + message);
                    MessagingCallSupport.respondRejected(request, reason, message);
                }
            }
        };
    }
}
