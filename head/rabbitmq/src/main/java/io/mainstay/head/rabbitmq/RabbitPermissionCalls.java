package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.AuditLog;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.api.TopologyView.TopicPermissionView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Handles `/api/permissions` and `/api/topic-permissions`, including the lists per user and per
/// virtual host.
final class RabbitPermissionCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final int MAX_PATTERN_LENGTH = 1000;

    private RabbitPermissionCalls() {}

    static List<ManagementRoute> routes() {
        String one = "/api/permissions/{vhost}/{user}";
        String topic = "/api/topic-permissions/{vhost}/{user}";
        return List.of(
                ManagementRoute.get(
                        "/api/permissions", RequiredUserTag.ADMINISTRATOR, r -> list(r, p -> true)),
                ManagementRoute.get(
                        one, RequiredUserTag.ADMINISTRATOR, RabbitPermissionCalls::show),
                ManagementRoute.put(one, RequiredUserTag.ADMINISTRATOR, RabbitPermissionCalls::put),
                ManagementRoute.delete(
                        one, RequiredUserTag.ADMINISTRATOR, RabbitPermissionCalls::delete),
                ManagementRoute.get(
                        "/api/users/{user}/permissions",
                        RequiredUserTag.ADMINISTRATOR,
                        r ->
                                list(
                                        RabbitUserCalls.requireUser(r),
                                        p -> p.user().equals(r.pathParam("user")))),
                ManagementRoute.get(
                        "/api/vhosts/{vhost}/permissions",
                        RequiredUserTag.ADMINISTRATOR,
                        r -> list(r, p -> p.vhost().equals(r.pathParam("vhost")))),
                ManagementRoute.get(
                        "/api/topic-permissions",
                        RequiredUserTag.ADMINISTRATOR,
                        r -> listTopic(r, p -> true)),
                ManagementRoute.get(
                        topic, RequiredUserTag.ADMINISTRATOR, RabbitPermissionCalls::showTopic),
                ManagementRoute.put(
                        topic, RequiredUserTag.ADMINISTRATOR, RabbitPermissionCalls::putTopic),
                ManagementRoute.delete(
                        topic, RequiredUserTag.ADMINISTRATOR, r -> deleteTopic(r, "")),
                ManagementRoute.delete(
                        topic + "/{exchange}",
                        RequiredUserTag.ADMINISTRATOR,
                        r -> deleteTopic(r, r.pathParam("exchange"))),
                ManagementRoute.get(
                        "/api/users/{user}/topic-permissions",
                        RequiredUserTag.ADMINISTRATOR,
                        r ->
                                listTopic(
                                        RabbitUserCalls.requireUser(r),
                                        p -> p.user().equals(r.pathParam("user")))),
                ManagementRoute.get(
                        "/api/vhosts/{vhost}/topic-permissions",
                        RequiredUserTag.ADMINISTRATOR,
                        r -> listTopic(r, p -> p.vhost().equals(r.pathParam("vhost")))));
    }

    private static void list(RabbitRequest request, Predicate<PermissionView> filter)
            throws ManagementApiException {
        request.respondList(
                allPermissions(request.services()).stream()
                        .filter(filter)
                        .map(RabbitJsonViews::permission)
                        .toList());
    }

    /// While no users exist, includes the permission of the implicit guest user.
    static List<PermissionView> allPermissions(ManagementServices services) {
        TopologyView view = services.view();
        List<PermissionView> all = new ArrayList<>(view.permissions());
        if (!services.access().isAuthRequired()
                && view.permission(AccessLimits.GUEST, GuestUserBootstrap.DEFAULT_VHOST) == null) {
            all.add(GuestUserBootstrap.PERMISSION);
        }
        return all;
    }

    private static void show(RabbitRequest request) throws ManagementApiException {
        for (PermissionView permission : allPermissions(request.services())) {
            if (permission.user().equals(request.pathParam("user"))
                    && permission.vhost().equals(request.pathParam(ManagementRoute.VHOST))) {
                request.respondItem(RabbitJsonViews.permission(permission));
                return;
            }
        }
        throw ManagementApiException.notFound();
    }

    private static void put(RabbitRequest request) throws ManagementApiException {
        String user = request.pathParam("user");
        String vhost = request.pathParam(ManagementRoute.VHOST);
        request.readBody(
                BODY_BYTES,
                body -> {
                    requireUserAndVhost(request, user, vhost);
                    boolean isNew = request.view().permission(user, vhost) == null;
                    request.changeTopology(
                            new TopologyChange.PutPermission(
                                    user,
                                    vhost,
                                    parsePattern(body, "configure"),
                                    parsePattern(body, "write"),
                                    parsePattern(body, "read")),
                            done -> {
                                AuditLog.log(
                                        request.caller().name(),
                                        "permissions of " + user + " in " + vhost,
                                        "done");
                                request.respondEmpty(isNew ? 201 : 204);
                            });
                });
    }

    /// On a node without users, the calling guest counts as an existing user.
    private static void requireUserAndVhost(RabbitRequest request, String user, String vhost)
            throws ManagementApiException {
        boolean userExists =
                request.services().access().user(user).isPresent()
                        || user.equals(request.caller().name());
        if (!userExists || request.view().vhost(vhost) == null) {
            throw ManagementApiException.badRequest("vhost_or_user_not_found");
        }
    }

    private static String parsePattern(RabbitJsonBody body, String name)
            throws ManagementApiException {
        String pattern = body.requiredString(name);
        if (pattern.length() > MAX_PATTERN_LENGTH) {
            throw ManagementApiException.badRequest(
                    "Pattern '%s' exceeds the limit of %d characters"
                            .formatted(name, MAX_PATTERN_LENGTH));
        }
        return pattern;
    }

    private static void delete(RabbitRequest request) throws ManagementApiException {
        PermissionView permission =
                request.view()
                        .permission(
                                request.pathParam("user"),
                                request.pathParam(ManagementRoute.VHOST));
        if (permission == null) {
            throw ManagementApiException.notFound();
        }
        request.changeTopology(
                new TopologyChange.DeletePermission(permission.user(), permission.vhost()),
                done -> {
                    AuditLog.log(
                            request.caller().name(),
                            "removal of permissions of "
                                    + permission.user()
                                    + " in "
                                    + permission.vhost(),
                            "done");
                    request.respondEmpty(204);
                });
    }

    private static void listTopic(RabbitRequest request, Predicate<TopicPermissionView> filter)
            throws ManagementApiException {
        request.respondList(
                request.view().topicPermissions().stream()
                        .filter(filter)
                        .map(RabbitJsonViews::topicPermission)
                        .toList());
    }

    private static List<Map<String, @Nullable Object>> userTopicPermissions(RabbitRequest request) {
        TopologyView view = request.view();
        return view.topicPermissions().stream()
                .filter(p -> p.user().equals(request.pathParam("user")))
                .filter(p -> p.vhost().equals(request.pathParam(ManagementRoute.VHOST)))
                .map(RabbitJsonViews::topicPermission)
                .toList();
    }

    private static void showTopic(RabbitRequest request) throws ManagementApiException {
        List<Map<String, @Nullable Object>> found = userTopicPermissions(request);
        if (found.isEmpty()) {
            throw ManagementApiException.notFound();
        }
        request.respondList(found);
    }

    private static void putTopic(RabbitRequest request) throws ManagementApiException {
        String user = request.pathParam("user");
        String vhost = request.pathParam(ManagementRoute.VHOST);
        request.readBody(
                BODY_BYTES,
                body -> {
                    requireUserAndVhost(request, user, vhost);
                    boolean isNew = userTopicPermissions(request).isEmpty();
                    String exchange = body.requiredString("exchange");
                    request.changeTopology(
                            new TopologyChange.PutTopicPermission(
                                    user,
                                    vhost,
                                    exchange,
                                    parsePattern(body, "write"),
                                    parsePattern(body, "read")),
                            done -> {
                                AuditLog.log(
                                        request.caller().name(),
                                        describeTopicPermission(request, exchange),
                                        "done");
                                request.respondEmpty(isNew ? 201 : 204);
                            });
                });
    }

    private static void deleteTopic(RabbitRequest request, String exchange)
            throws ManagementApiException {
        request.changeTopology(
                new TopologyChange.DeleteTopicPermission(
                        request.pathParam("user"),
                        request.pathParam(ManagementRoute.VHOST),
                        exchange),
                done -> {
                    AuditLog.log(
                            request.caller().name(),
                            "removal of " + describeTopicPermission(request, exchange),
                            "done");
                    request.respondEmpty(204);
                });
    }

    /// @param exchange empty for the default exchange, or in a deletion for all exchanges
    private static String describeTopicPermission(RabbitRequest request, String exchange) {
        return "topic permissions of %s in %s%s"
                .formatted(
                        request.pathParam("user"),
                        request.pathParam(ManagementRoute.VHOST),
                        exchange.isEmpty() ? "" : " for exchange " + exchange);
    }
}
