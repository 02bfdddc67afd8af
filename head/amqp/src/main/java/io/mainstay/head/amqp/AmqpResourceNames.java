package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

/// Validates and resolves queue and exchange names, with RabbitMQ's error messages.
final class AmqpResourceNames {

    private static final String RESERVED_PREFIX = "amq.";

    private AmqpResourceNames() {}

    /// Removes line breaks from a name, as RabbitMQ does.
    static String stripLineBreaks(String name) {
        return name.indexOf('\n') < 0 && name.indexOf('\r') < 0
                ? name
                : name.replace("\n", "").replace("\r", "");
    }

    static QueueView requireQueue(VhostView vhost, String name) throws AmqpException {
        QueueView queue = vhost.queue(name);
        if (queue == null) {
            throw AmqpException.unknownLocally(
                    "no queue '%s' in vhost '%s'".formatted(name, vhost.name()));
        }
        return queue;
    }

    static ExchangeView requireExchange(VhostView vhost, String name) throws AmqpException {
        ExchangeView exchange = vhost.exchange(name);
        if (exchange == null) {
            throw AmqpException.unknownLocally(
                    "no exchange '%s' in vhost '%s'".formatted(name, vhost.name()));
        }
        return exchange;
    }

    /// Formats a queue as in RabbitMQ's error messages.
    static String describe(QueueView queue) {
        return "queue '%s' in vhost '%s'".formatted(queue.name(), queue.vhost());
    }

    /// Creates the error for an operation that streams do not support.
    static AmqpException unsupportedByStreams(String operation, QueueView queue) {
        return new AmqpException(
                ReplyCode.NOT_IMPLEMENTED,
                "%s not supported by stream queues %s".formatted(operation, describe(queue)));
    }

    /// @param kind `queue` or `exchange`
    static void checkNotReserved(String kind, String name) throws AmqpException {
        if (name.startsWith(RESERVED_PREFIX)) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "%s name '%s' contains reserved prefix 'amq.*'".formatted(kind, name));
        }
    }

    /// Rejects the deletion of a system exchange.
    static void checkNotSystemExchange(VhostView vhost, String exchange) throws AmqpException {
        if (exchange.startsWith(RESERVED_PREFIX)) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "deletion of system exchange '%s' in vhost '%s' not allowed"
                            .formatted(exchange, vhost.name()));
        }
    }

    static void checkNotDefaultExchange(String exchange) throws AmqpException {
        if (exchange.isEmpty()) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED, "operation not permitted on the default exchange");
        }
    }
}
