package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Publishes a batch of messages in order. One invalid message fails the whole request before
/// anything is published. One instance serves one request, on one event loop.
final class BatchPublisher {

    static final int MAX_MESSAGES = 1_000;
    private static final int BODY_BYTES = 4 << 20;

    private final AdminRequest request;
    private final QueueSession session;
    private int pending = 1;
    private int published;
    private int unrouted;
    private int rejected;
    private int unknown;

    private record RoutedMessage(
            ExchangeView exchange, ComposedMessage message, List<QueueView> targets) {}

    private BatchPublisher(AdminRequest request, QueueSession session) {
        this.request = request;
        this.session = session;
    }

    static void start(AdminRequest request, Messaging messaging, VhostView vhost) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    List<RoutedMessage> all = new ArrayList<>();
                    for (JsonRequestBody item : body.objects("messages", MAX_MESSAGES)) {
                        all.add(parseAndRoute(vhost, item, all.size()));
                    }
                    body.rejectUnknownFields();
                    BoundUserVhostGuard guard = BoundUserVhostGuard.of(request, messaging);
                    if (!all.stream()
                            .allMatch(
                                    item ->
                                            guard.authorizePublish(
                                                    vhost.name(),
                                                    item.exchange,
                                                    item.message.routingKey()))) {
                        return;
                    }
                    if (!all.stream()
                            .allMatch(
                                    item ->
                                            VhostPermissionGuard.authorizeTargets(
                                                    request, messaging, item.targets))) {
                        return;
                    }
                    new BatchPublisher(
                                    request, MessagingCallSupport.openSession(request, messaging))
                            .publish(all);
                });
    }

    private static RoutedMessage parseAndRoute(VhostView vhost, JsonRequestBody body, int index)
            throws BadRequestException {
        String name = body.string("exchange", "");
        ExchangeView exchange = vhost.exchange(name);
        if (exchange == null || exchange.internal()) {
            throw new BadRequestException(
                    "messages[" + index + "].exchange",
                    "exchange '%s' not found in virtual host '%s', or it is internal"
                            .formatted(name, vhost.name()),
                    "");
        }
        ComposedMessage message = MessageCalls.parseMessage(exchange, body);
        Set<QueueView> targets = new LinkedHashSet<>();
        vhost.route(exchange, message.routingKey(), message, targets);
        return new RoutedMessage(exchange, message, new ArrayList<>(targets));
    }

    private void publish(List<RoutedMessage> all) {
        long sequence = 0;
        for (RoutedMessage item : all) {
            if (item.targets.isEmpty()) {
                unrouted++;
            } else {
                pending++;
                session.publish(
                        item.message,
                        item.targets,
                        (ignored, outcome) -> {
                            switch (outcome) {
                                case CONFIRMED -> published++;
                                case REJECTED -> rejected++;
                                case FAILED -> unknown++;
                            }
                            completeOne();
                        },
                        ++sequence);
            }
        }
        session.flush();
        completeOne();
    }

    /// Called once per routed message and once for the request itself. The last call sends the
    /// response.
    private void completeOne() {
        if (--pending == 0) {
            session.close();
            request.respond(200, new PublishedBatchJson(published, unrouted, rejected, unknown));
        }
    }
}
