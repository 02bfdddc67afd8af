/// RabbitMQ's "HTTP over AMQP" requests, with which AMQP 1.0 clients declare queues, exchanges and bindings. Start at `ManagementHandler`.
@NullMarked
package io.mainstay.head.amqp10.management;

import org.jspecify.annotations.NullMarked;
