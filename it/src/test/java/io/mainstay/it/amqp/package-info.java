/// Tests with the stock RabbitMQ client, one file per feature. They assert RabbitMQ's behaviour and
/// pass against RabbitMQ too. Start with [AmqpTestContext].
///
/// `-Dmainstay.it.amqp=host:port` runs them against another broker. `-Dmainstay.it.amqp=cluster`
/// runs them against three nodes, with connections spread round-robin.
@NullMarked
package io.mainstay.it.amqp;

import org.jspecify.annotations.NullMarked;
