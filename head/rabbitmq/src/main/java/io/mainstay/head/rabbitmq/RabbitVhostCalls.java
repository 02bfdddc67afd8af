package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AuditLog;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// Handles `/api/vhosts`.
final class RabbitVhostCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final String VHOSTS = "/api/vhosts";
    private static final String VHOST = VHOSTS + "/{vhost}";
    private static final String NEW = VHOSTS + "/{name}";

    private RabbitVhostCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(VHOSTS, RequiredUserTag.MANAGEMENT, RabbitVhostCalls::list),
                ManagementRoute.get(VHOST, RequiredUserTag.MANAGEMENT, RabbitVhostCalls::show),
                ManagementRoute.put(NEW, RequiredUserTag.ADMINISTRATOR, RabbitVhostCalls::put),
                ManagementRoute.delete(
                        VHOST, RequiredUserTag.ADMINISTRATOR, RabbitVhostCalls::delete),
                ManagementRoute.post(
                        VHOST + "/start/{node}",
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitVhostCalls::start));
    }

    private static Map<String, @Nullable Object> toJson(RabbitRequest request, VhostView vhost) {
        ManagementServices services = request.services();
        Map<String, @Nullable Object> fields =
                RabbitJsonViews.vhost(vhost, services.config().node());
        long ready = 0;
        long unacked = 0;
        for (QueueView queue : vhost.queues()) {
            QueueStats stats = services.messaging().stats(queue);
            ready += stats.ready();
            unacked += stats.unacked();
        }
        String key = "vhost " + vhost.name();
        RabbitJsonViews.putWithRate(fields, "messages", ready + unacked, key, services);
        RabbitJsonViews.putWithRate(fields, "messages_ready", ready, key, services);
        RabbitJsonViews.putWithRate(fields, "messages_unacknowledged", unacked, key, services);
        return fields;
    }

    private static void list(RabbitRequest request) throws ManagementApiException {
        request.respondList(
                request.visibleVhosts().stream().map(vhost -> toJson(request, vhost)).toList());
    }

    private static void show(RabbitRequest request) throws ManagementApiException {
        request.respondItem(toJson(request, request.vhost()));
    }

    /// The user that creates a virtual host gets full permissions in it, as in RabbitMQ.
    private static void put(RabbitRequest request) throws ManagementApiException {
        String name = request.pathParam("name");
        request.readBody(
                BODY_BYTES,
                body -> {
                    VhostView old = request.view().vhost(name);
                    VhostProfile profile = parseProfile(body, VhostProfile.of(old));
                    rejectTracing(body);
                    request.changeTopology(
                            new TopologyChange.PutVhost(name, profile),
                            done -> {
                                AuditLog.log(
                                        request.caller().name(), "virtual host " + name, "done");
                                if (old != null) {
                                    request.respondEmpty(204);
                                } else {
                                    request.changeTopology(
                                            new TopologyChange.PutPermission(
                                                    request.caller().name(),
                                                    name,
                                                    ".*",
                                                    ".*",
                                                    ".*"),
                                            granted -> request.respondEmpty(201));
                                }
                            });
                });
    }

    private static VhostProfile parseProfile(RabbitJsonBody body, VhostProfile before)
            throws ManagementApiException {
        VhostProfile profile = RabbitVhostJson.parseProfile(body, before);
        String typeName = RabbitVhostJson.queueTypeName(body);
        if (typeName == null) {
            return profile;
        }
        QueueView.Type type = RabbitVhostJson.parseQueueType(typeName);
        if (type == null && !typeName.equals(RabbitVhostJson.UNDEFINED)) {
            throw ManagementApiException.badRequest(
                    "%s is '%s', allowed: classic, quorum, stream, undefined"
                            .formatted(RabbitVhostJson.QUEUE_TYPE, typeName));
        }
        return RabbitVhostJson.withQueueType(profile, type);
    }

    private static void rejectTracing(RabbitJsonBody body) throws ManagementApiException {
        if (body.bool("tracing", false)) {
            throw ManagementApiException.badRequest(
                    "Tracing is not supported: set 'tracing' to false");
        }
    }

    private static void delete(RabbitRequest request) throws ManagementApiException {
        String name = request.pathParam(ManagementRoute.VHOST);
        request.changeTopology(
                new TopologyChange.DeleteVhost(name),
                done -> {
                    AuditLog.log(
                            request.caller().name(), "removal of virtual host " + name, "done");
                    request.respondEmpty(204);
                });
    }

    /// A no-op, because a virtual host runs as long as the node does.
    private static void start(RabbitRequest request) throws ManagementApiException {
        if (!request.pathParam("node").equals(request.services().config().node())) {
            throw ManagementApiException.notFound();
        }
        request.respondEmpty(204);
    }
}
