package io.mainstay.head.http.registry;

import io.mainstay.access.api.Action;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.Page;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.registry.push.PushEngine;
import io.vertx.core.http.HttpMethod;

import java.util.List;
import java.util.Locale;

/// `/api/v1/registry/subscribers`: lists the clients that subscribe to service registry changes
/// over gRPC, and their lag.
final class SubscriberCalls {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1_000;

    private final PushEngine push;

    SubscriberCalls(PushEngine push) {
        this.push = push;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        "/api/v1/registry/subscribers",
                        AdminPermission.onService(Action.INSPECT),
                        ResponseType.of(SubscribersJson.class),
                        this::list));
    }

    private void list(AdminRequest request) throws BadRequestException {
        String service = request.query("service", "").toUpperCase(Locale.ROOT);
        int limit = request.query("limit", DEFAULT_LIMIT, MAX_LIMIT);
        PushEngine.SubscriptionListing listed =
                push.subscriptions(
                        request.registryNamespace(),
                        service,
                        ListPager.needsWholeList(request) ? Integer.MAX_VALUE : limit);
        Page<SubscriberJson> page =
                ListPager.of(SubscriberJson.class, SubscriberJson::who)
                        .page(
                                request,
                                listed.slowest().stream().map(SubscriberJson::of).toList(),
                                limit);
        request.respond(200, new SubscribersJson(listed.subscriptions(), listed.behind(), page));
    }
}
