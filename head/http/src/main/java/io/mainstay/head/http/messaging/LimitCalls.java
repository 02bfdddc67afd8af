package io.mainstay.head.http.messaging;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.Range;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyVersions;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostView;
import io.vertx.core.http.HttpMethod;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/// Manages virtual host and user limits under `/api/v1/messaging`, using RabbitMQ's limit names.
/// Only limits that are set are listed; deleting a limit removes it.
final class LimitCalls {

    private static final String VHOST_LIMITS = "/api/v1/messaging/vhost-limits";
    private static final String VHOST_LIMIT = VHOST_LIMITS + "/{vhost}/{limit}";
    private static final String USER_LIMITS = "/api/v1/messaging/user-limits";
    private static final String USER_LIMIT = USER_LIMITS + "/{user}/{limit}";

    private final AccessControl access;

    LimitCalls(AccessControl access) {
        this.access = access;
    }

    List<AdminRoute> routes(MessagingCallSupport support) {
        return List.of(
                support.route(
                        HttpMethod.GET,
                        VHOST_LIMITS,
                        MessagingCallSupport.MONITOR,
                        ResponseType.pageOf(VhostLimitJson.class),
                        LimitCalls::listVhostLimits),
                support.route(
                        HttpMethod.GET,
                        VHOST_LIMIT,
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(VhostLimitJson.class),
                        LimitCalls::showVhostLimit),
                support.route(
                        HttpMethod.PUT,
                        VHOST_LIMIT,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedTopologyJson.class),
                        LimitCalls::putVhostLimit),
                support.route(
                        HttpMethod.DELETE,
                        VHOST_LIMIT,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedTopologyJson.class),
                        LimitCalls::deleteVhostLimit),
                support.route(
                        HttpMethod.GET,
                        USER_LIMITS,
                        AdminPermission.ADMINISTER,
                        ResponseType.pageOf(UserLimitJson.class),
                        LimitCalls::listUserLimits),
                support.route(
                        HttpMethod.GET,
                        USER_LIMIT,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(UserLimitJson.class),
                        LimitCalls::showUserLimit),
                support.route(
                        HttpMethod.PUT,
                        USER_LIMIT,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedTopologyJson.class),
                        this::putUserLimit),
                support.route(
                        HttpMethod.DELETE,
                        USER_LIMIT,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedTopologyJson.class),
                        LimitCalls::deleteUserLimit));
    }

    private static void listVhostLimits(AdminRequest request, Messaging messaging) {
        List<VhostLimitJson> items = new ArrayList<>();
        BoundUserVhostGuard guard = BoundUserVhostGuard.of(request, messaging);
        for (VhostView vhost : guard.view().vhosts()) {
            if (!guard.isVisible(vhost.name())) {
                continue;
            }
            vhost.limits()
                    .forEach(
                            (limit, max) ->
                                    items.add(new VhostLimitJson(vhost.name(), limit.key(), max)));
        }
        ListPager.of(VhostLimitJson.class, VhostLimitJson::vhost).respond(request, items);
    }

    private static void listUserLimits(AdminRequest request, Messaging messaging) {
        List<UserLimitJson> items = new ArrayList<>();
        messaging
                .topology()
                .view()
                .userLimits()
                .forEach(
                        (user, limits) ->
                                limits.forEach(
                                        (limit, max) ->
                                                items.add(
                                                        new UserLimitJson(
                                                                user, limit.key(), max))));
        ListPager.of(UserLimitJson.class, UserLimitJson::user).respond(request, items);
    }

    private static void showVhostLimit(AdminRequest request, Messaging messaging)
            throws BadRequestException {
        String name = request.pathParam(0);
        BoundUserVhostGuard guard = BoundUserVhostGuard.of(request, messaging);
        if (!guard.authorizeAccess(name)) {
            return;
        }
        VhostLimit limit = parseVhostLimit(request);
        if (guard.view().vhost(name) instanceof VhostView vhost
                && vhost.limits().get(limit) instanceof Long max) {
            request.setVersion(TopologyVersions.ofLimit(max));
            request.respond(200, new VhostLimitJson(name, limit.key(), max));
        } else {
            MessagingCallSupport.respondNotFound(request, "limit " + limit.key() + " of " + name);
        }
    }

    private static void showUserLimit(AdminRequest request, Messaging messaging)
            throws BadRequestException {
        String user = request.pathParam(0);
        UserLimit limit = parseUserLimit(request);
        if (messaging.topology().view().userLimits().getOrDefault(user, Map.of()).get(limit)
                instanceof Long max) {
            request.setVersion(TopologyVersions.ofLimit(max));
            request.respond(200, new UserLimitJson(user, limit.key(), max));
        } else {
            MessagingCallSupport.respondNotFound(request, "limit " + limit.key() + " of " + user);
        }
    }

    private static void putVhostLimit(AdminRequest request, Messaging messaging)
            throws BadRequestException {
        String vhost = request.pathParam(0);
        VhostLimit limit = parseVhostLimit(request);
        put(
                request,
                messaging,
                max -> new TopologyChange.PutVhostLimit(vhost, limit, max),
                "limit %s of virtual host %s".formatted(limit.key(), vhost));
    }

    private void putUserLimit(AdminRequest request, Messaging messaging)
            throws BadRequestException {
        String user = request.pathParam(0);
        UserLimit limit = parseUserLimit(request);
        if (!MessagingCallSupport.requireUser(request, access, user)) {
            return;
        }
        put(
                request,
                messaging,
                max -> new TopologyChange.PutUserLimit(user, limit, max),
                "limit %s of user %s".formatted(limit.key(), user));
    }

    private record LimitBody(
            @Range(min = 0, max = Integer.MAX_VALUE) @Default(number = -1) int most) {}

    private static void put(
            AdminRequest request,
            Messaging messaging,
            LongFunction<TopologyChange> change,
            String description) {
        request.readBody(
                MessagingCallSupport.BODY_BYTES,
                LimitBody.class,
                body -> {
                    int max = body.most();
                    if (max < 0) {
                        throw new BadRequestException(
                                "most", "field 'most' is missing", "0 or more");
                    }
                    MessagingCallSupport.put(
                            request, messaging, change.apply(max), description + " = " + max);
                });
    }

    private static void deleteVhostLimit(AdminRequest request, Messaging messaging)
            throws BadRequestException {
        String vhost = request.pathParam(0);
        VhostLimit limit = parseVhostLimit(request);
        MessagingCallSupport.remove(
                request,
                messaging,
                new TopologyChange.DeleteVhostLimit(vhost, limit),
                "limit %s of virtual host %s".formatted(limit.key(), vhost),
                "virtual host %s has no limit %s".formatted(vhost, limit.key()));
    }

    private static void deleteUserLimit(AdminRequest request, Messaging messaging)
            throws BadRequestException {
        String user = request.pathParam(0);
        UserLimit limit = parseUserLimit(request);
        MessagingCallSupport.remove(
                request,
                messaging,
                new TopologyChange.DeleteUserLimit(user, limit),
                "limit %s of user %s".formatted(limit.key(), user),
                "user %s has no limit %s".formatted(user, limit.key()));
    }

    private static VhostLimit parseVhostLimit(AdminRequest request) throws BadRequestException {
        VhostLimit limit = VhostLimit.of(request.pathParam(1));
        if (limit == null) {
            throw unknownLimit(
                    request, Arrays.stream(VhostLimit.values()).map(VhostLimit::key).toList());
        }
        return limit;
    }

    private static UserLimit parseUserLimit(AdminRequest request) throws BadRequestException {
        UserLimit limit = UserLimit.of(request.pathParam(1));
        if (limit == null) {
            throw unknownLimit(
                    request, Arrays.stream(UserLimit.values()).map(UserLimit::key).toList());
        }
        return limit;
    }

    private static BadRequestException unknownLimit(AdminRequest request, List<String> names) {
        return new BadRequestException(
                "limit", "unknown limit '" + request.pathParam(1) + "'", String.join(", ", names));
    }
}
