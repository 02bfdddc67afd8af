package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AuditLog;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Handles `/api/vhost-limits` and `/api/user-limits`. A negative value means no limit, and is
/// stored and returned as in RabbitMQ.
final class RabbitLimitCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final String VHOST_LIMITS_PATH = "/api/vhost-limits";
    private static final String VHOST_PATH = VHOST_LIMITS_PATH + "/{vhost}";
    private static final String VHOST_LIMIT = VHOST_PATH + "/{name}";
    private static final String USER_LIMITS_PATH = "/api/user-limits";
    private static final String USER_PATH = USER_LIMITS_PATH + "/{user}";
    private static final String USER_LIMIT = USER_PATH + "/{name}";

    private RabbitLimitCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(
                        VHOST_LIMITS_PATH,
                        RequiredUserTag.MANAGEMENT,
                        RabbitLimitCalls::listVhostLimits),
                ManagementRoute.get(
                        VHOST_PATH, RequiredUserTag.MANAGEMENT, RabbitLimitCalls::listVhostLimits),
                ManagementRoute.put(
                        VHOST_LIMIT,
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitLimitCalls::putVhostLimit),
                ManagementRoute.delete(
                        VHOST_LIMIT,
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitLimitCalls::deleteVhostLimit),
                ManagementRoute.get(
                        USER_LIMITS_PATH,
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitLimitCalls::listUserLimits),
                ManagementRoute.get(
                        USER_PATH, RequiredUserTag.ADMINISTRATOR, RabbitLimitCalls::userLimits),
                ManagementRoute.put(
                        USER_LIMIT, RequiredUserTag.ADMINISTRATOR, RabbitLimitCalls::putUserLimit),
                ManagementRoute.delete(
                        USER_LIMIT,
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitLimitCalls::deleteUserLimit));
    }

    /// Returns the limits in RabbitMQ's format, a map from name to value.
    static Map<String, Long> toJson(VhostView vhost) {
        Map<String, Long> fields = new LinkedHashMap<>();
        vhost.limits().forEach((limit, max) -> fields.put(limit.key(), max));
        return fields;
    }

    static Map<String, Long> toJson(Map<UserLimit, Long> limits) {
        Map<String, Long> fields = new LinkedHashMap<>();
        limits.forEach((limit, max) -> fields.put(limit.key(), max));
        return fields;
    }

    private static void listVhostLimits(RabbitRequest request) throws ManagementApiException {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (VhostView vhost : request.requestedVhosts()) {
            if (!vhost.limits().isEmpty()) {
                Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                fields.put("vhost", vhost.name());
                fields.put("value", toJson(vhost));
                items.add(fields);
            }
        }
        request.respondList(items);
    }

    private static void listUserLimits(RabbitRequest request) throws ManagementApiException {
        request.respondList(listUserLimits(request.view().userLimits()));
    }

    private static List<Map<String, @Nullable Object>> listUserLimits(
            Map<String, Map<UserLimit, Long>> limits) {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        limits.forEach(
                (user, values) -> {
                    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                    fields.put("user", user);
                    fields.put("value", toJson(values));
                    items.add(fields);
                });
        return items;
    }

    private static void userLimits(RabbitRequest request) throws ManagementApiException {
        String user = RabbitUserCalls.requireUser(request).pathParam("user");
        Map<UserLimit, Long> limits = request.view().userLimits().get(user);
        request.respondList(limits == null ? List.of() : listUserLimits(Map.of(user, limits)));
    }

    private static void putVhostLimit(RabbitRequest request) throws ManagementApiException {
        String vhost = request.pathParam(ManagementRoute.VHOST);
        VhostLimit limit = parseVhostLimit(request.pathParam("name"));
        request.readBody(
                BODY_BYTES,
                body ->
                        applyAndAudit(
                                request,
                                "limit %s of virtual host %s".formatted(limit.key(), vhost),
                                new TopologyChange.PutVhostLimit(vhost, limit, value(body))));
    }

    /// Deleting an unknown limit succeeds, because it cannot be set.
    private static void deleteVhostLimit(RabbitRequest request) throws ManagementApiException {
        String vhost = request.pathParam(ManagementRoute.VHOST);
        VhostLimit limit = VhostLimit.of(request.pathParam("name"));
        if (limit == null) {
            request.respondEmpty(204);
            return;
        }
        applyAndAudit(
                request,
                "removal of limit %s of virtual host %s".formatted(limit.key(), vhost),
                new TopologyChange.DeleteVhostLimit(vhost, limit));
    }

    private static void putUserLimit(RabbitRequest request) throws ManagementApiException {
        String user = request.pathParam("user");
        if (!RabbitUserCalls.exists(request.services(), user)) {
            throw ManagementApiException.badRequest("no_such_user: " + user);
        }
        UserLimit limit = parseUserLimit(request.pathParam("name"));
        request.readBody(
                BODY_BYTES,
                body ->
                        applyAndAudit(
                                request,
                                "limit %s of user %s".formatted(limit.key(), user),
                                new TopologyChange.PutUserLimit(user, limit, value(body))));
    }

    private static void deleteUserLimit(RabbitRequest request) throws ManagementApiException {
        String user = request.pathParam("user");
        UserLimit limit = UserLimit.of(request.pathParam("name"));
        if (limit == null) {
            request.respondEmpty(204);
            return;
        }
        applyAndAudit(
                request,
                "removal of limit %s of user %s".formatted(limit.key(), user),
                new TopologyChange.DeleteUserLimit(user, limit));
    }

    private static void applyAndAudit(RabbitRequest request, String action, TopologyChange change)
            throws ManagementApiException {
        request.changeTopology(
                change,
                done -> {
                    AuditLog.log(request.caller().name(), action, "done");
                    request.respondEmpty(204);
                });
    }

    private static long value(RabbitJsonBody body) throws ManagementApiException {
        if (body.node("value") == null) {
            throw ManagementApiException.badRequest("key_missing: value");
        }
        return number(body, "value");
    }

    private static long number(RabbitJsonBody body, String name) throws ManagementApiException {
        return body.number(name, Integer.MIN_VALUE, Long.MAX_VALUE, -1);
    }

    private static VhostLimit parseVhostLimit(String limitName) throws ManagementApiException {
        VhostLimit limit = VhostLimit.of(limitName);
        if (limit == null) {
            throw ManagementApiException.badRequest(
                    "Validation failed: unrecognised limit '%s' of a virtual host, allowed: max-connections, max-queues"
                            .formatted(limitName));
        }
        return limit;
    }

    private static UserLimit parseUserLimit(String limitName) throws ManagementApiException {
        UserLimit limit = UserLimit.of(limitName);
        if (limit == null) {
            throw ManagementApiException.badRequest(
                    "Validation failed: unrecognised limit '%s' of a user, allowed: max-connections, max-channels"
                            .formatted(limitName));
        }
        return limit;
    }

    /// Parses limits from definitions: an object, or a list of pairs as written by `rabbitmqctl
    /// export_definitions`.
    static List<TopologyChange> vhostLimitChanges(String vhost, @Nullable JsonNode limits)
            throws ManagementApiException {
        List<TopologyChange> changes = new ArrayList<>();
        if (toObjectNode(limits) instanceof ObjectNode node) {
            for (String limitName : node.propertyNames()) {
                changes.add(
                        new TopologyChange.PutVhostLimit(
                                vhost,
                                parseVhostLimit(limitName),
                                number(new RabbitJsonBody(node), limitName)));
            }
        }
        return changes;
    }

    static List<TopologyChange> userLimits(String user, @Nullable JsonNode limits)
            throws ManagementApiException {
        List<TopologyChange> changes = new ArrayList<>();
        if (toObjectNode(limits) instanceof ObjectNode node) {
            for (String limitName : node.propertyNames()) {
                changes.add(
                        new TopologyChange.PutUserLimit(
                                user,
                                parseUserLimit(limitName),
                                number(new RabbitJsonBody(node), limitName)));
            }
        }
        return changes;
    }

    private static @Nullable ObjectNode toObjectNode(@Nullable JsonNode limits)
            throws ManagementApiException {
        if (limits == null) {
            return null;
        }
        if (limits instanceof ObjectNode node) {
            return node;
        }
        if (!limits.isArray()) {
            throw RabbitJsonBody.invalidField("limits", limits, "an object");
        }
        ObjectNode pairs = JsonNodeFactory.instance.objectNode();
        for (JsonNode pair : limits) {
            if (!pair.isArray() || pair.size() != 2 || !pair.path(0).isString()) {
                throw RabbitJsonBody.invalidField("limits", limits, "an object");
            }
            pairs.set(pair.path(0).stringValue(), pair.path(1));
        }
        return pairs;
    }
}
