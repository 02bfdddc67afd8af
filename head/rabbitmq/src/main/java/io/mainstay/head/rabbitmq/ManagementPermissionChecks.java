package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.message.FieldTable;

/// Checks the permissions that a declaration needs in addition to configure. A user that routes
/// messages into an exchange needs write permission on it.
final class ManagementPermissionChecks {

    private static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";
    private static final String ALTERNATE_EXCHANGE = "alternate-exchange";

    private ManagementPermissionChecks() {}

    static void checkQueueArguments(RabbitRequest request, String queue, FieldTable arguments)
            throws ManagementApiException {
        if (arguments.get(QueueView.COLOCATE_WITH) instanceof String partner) {
            request.checkPermission(Operation.READ, partner);
        }
        if (request.view()
                .createsTopicStream(request.pathParam(ManagementRoute.VHOST), queue, arguments)) {
            request.checkPermission(Operation.READ, queue);
        }
        if (arguments.get(DEAD_LETTER_EXCHANGE) instanceof String exchange) {
            request.checkPermission(Operation.READ, queue);
            request.checkPermission(Operation.WRITE, exchange);
        }
    }

    /// Topic permissions apply to topic exchanges only.
    static void checkTopic(RabbitRequest request, String exchange, Operation operation, String key)
            throws ManagementApiException {
        ExchangeView view = request.vhost().exchange(exchange);
        if (view != null && view.routing() == ExchangeView.Routing.TOPIC) {
            request.caller()
                    .checkTopicPermission(
                            request.view(),
                            request.pathParam(ManagementRoute.VHOST),
                            exchange,
                            operation,
                            key);
        }
    }

    static boolean mayBind(RabbitRequest request, TopologyChange.Bind bind) {
        try {
            request.checkPermission(Operation.WRITE, bind.destination());
            request.checkPermission(Operation.READ, bind.source());
            checkTopic(request, bind.source(), Operation.READ, bind.routingKey());
            return true;
        } catch (ManagementApiException refused) {
            return false;
        }
    }

    static void checkAlternateExchange(RabbitRequest request, String name, FieldTable arguments)
            throws ManagementApiException {
        if (arguments.get(ALTERNATE_EXCHANGE) instanceof String exchange) {
            request.checkPermission(Operation.READ, name);
            request.checkPermission(Operation.WRITE, exchange);
        }
    }
}
