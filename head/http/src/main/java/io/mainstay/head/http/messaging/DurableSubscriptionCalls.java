package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.jms.DurableSubscription;
import io.vertx.core.http.HttpMethod;

import java.util.List;

/// `/api/v1/messaging/jms/subscriptions`: lists and deletes durable subscriptions.
final class DurableSubscriptionCalls {
    private static final String PATH = "/api/v1/messaging/jms/subscriptions";

    private DurableSubscriptionCalls() {}

    static List<AdminRoute> routes(MessagingCallSupport support) {
        return List.of(
                support.vhostRoute(
                        HttpMethod.GET,
                        PATH,
                        MessagingCallSupport.MONITOR,
                        ResponseType.pageOf(DurableSubscriptionJson.class),
                        DurableSubscriptionCalls::list),
                support.vhostRoute(
                        HttpMethod.DELETE,
                        PATH + "/{subscription}",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(RemovedMessagesJson.class),
                        DurableSubscriptionCalls::delete));
    }

    private static void list(AdminRequest request, Messaging messaging, VhostView vhost) {
        ListPager.of(
                        DurableSubscriptionJson.class,
                        each -> each.name() + " " + each.clientId() + " " + each.topic())
                .respond(
                        request,
                        DurableSubscription.allOf(vhost).stream()
                                .map(each -> DurableSubscriptionJson.of(each, messaging))
                                .toList());
    }

    /// Rejects a subscription that has a consumer, like `unsubscribe` in JMS.
    private static void delete(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        String name = request.pathParam(0);
        String clientId = request.query("clientId", "");
        String description =
                "durable subscription '%s' of client id '%s'".formatted(name, clientId);
        QueueView queue =
                DurableSubscription.allOf(vhost).stream()
                        .filter(
                                each ->
                                        each.name().equals(name)
                                                && each.clientId().equals(clientId))
                        .map(DurableSubscription::queue)
                        .findFirst()
                        .orElse(null);
        if (queue == null) {
            MessagingCallSupport.respondNotFound(request, description);
        } else if (TopologyChangeGuard.of(request, messaging)
                .authorizeConfigure(vhost.name(), queue.name())) {
            MessagingCallSupport.client(request, messaging)
                    .delete(
                            queue,
                            true,
                            false,
                            QueueCalls.respondWithCount(request, "removal of " + description));
        }
    }
}
