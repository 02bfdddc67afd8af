package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingPublish;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Publishes a batch of messages in order. One invalid message fails the whole request before
/// anything is published.
final class BatchPublisher {

    static final int MAX_MESSAGES = 1_000;
    private static final int BODY_BYTES = 4 << 20;

    private record RoutedMessage(
            ExchangeView exchange, ComposedMessage message, List<QueueView> targets) {}

    private BatchPublisher() {}

    static void start(AdminRequest request, Messaging messaging, VhostView vhost) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    BoundUserVhostGuard guard = BoundUserVhostGuard.of(request, messaging);
                    List<RoutedMessage> all = new ArrayList<>();
                    for (JsonRequestBody item : body.objects("messages", MAX_MESSAGES)) {
                        if (!guard.authorize(
                                vhost.name(), Operation.WRITE, item.string("exchange", ""))) {
                            return;
                        }
                        all.add(parseAndRoute(vhost, item, all.size(), request.principal().name()));
                    }
                    body.rejectUnknownFields();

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
                    publish(request, messaging, all);
                });
    }

    private static RoutedMessage parseAndRoute(
            VhostView vhost, JsonRequestBody body, int index, String user)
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
        ComposedMessage message = MessageCalls.parseMessage(exchange, body, user);
        Set<QueueView> targets = new LinkedHashSet<>();
        vhost.route(exchange, message.routingKey(), message, targets);
        TailQueues.clearIfUnroutable(targets);
        return new RoutedMessage(exchange, message, new ArrayList<>(targets));
    }

    private static void publish(
            AdminRequest request, Messaging messaging, List<RoutedMessage> all) {
        List<PendingPublish> routed =
                all.stream()
                        .filter(item -> !item.targets.isEmpty())
                        .map(item -> new PendingPublish(item.message, item.targets))
                        .toList();
        Consumer<List<PublishOutcome>> respond =
                outcomes ->
                        request.respond(
                                200,
                                new PublishedBatchJson(
                                        Collections.frequency(outcomes, PublishOutcome.CONFIRMED),
                                        all.size() - routed.size(),
                                        Collections.frequency(outcomes, PublishOutcome.REJECTED),
                                        Collections.frequency(outcomes, PublishOutcome.FAILED)));
        MessagingCallSupport.client(request, messaging).publishAll(routed, respond);
    }
}
