package io.mainstay.head.http.registry;

import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.push.PushSubscription;
import io.vertx.core.http.HttpMethod;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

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
                        AdminPermission.READ_NAMESPACE,
                        this::list));
    }

    private void list(AdminRequest request) throws BadRequestException {
        String service = request.query("service", "").toUpperCase(Locale.ROOT);
        PushEngine.SubscriptionListing listed =
                push.subscriptions(
                        request.namespace(),
                        service,
                        request.query("limit", DEFAULT_LIMIT, MAX_LIMIT));
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("subscriptions", listed.subscriptions());
        fields.put("behind", listed.behind());
        fields.put("items", listed.slowest().stream().map(SubscriberCalls::toJson).toList());
        request.respond(200, fields);
    }

    private static Map<String, Object> toJson(PushSubscription subscription) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("who", subscription.clientName());
        fields.put("namespace", subscription.namespace());
        fields.put("service", subscription.service());
        fields.put("zones", subscription.selector().zones());
        fields.put("labels", subscription.selector().labels());
        fields.put("revision", subscription.revision());
        fields.put("presentRevision", subscription.latestRevision());
        fields.put("behindMs", subscription.lagNanos() / 1_000_000);
        return fields;
    }
}
