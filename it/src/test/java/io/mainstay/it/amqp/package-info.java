/// Tests with the stock RabbitMQ client, one file per feature. What they assert is RabbitMQ's
/// behaviour: started with `-Dmainstay.it.amqp=host:port` they run against any other broker and
/// pass against RabbitMQ too, with `-Dmainstay.it.amqp=cluster` against three nodes, where each
/// connection goes to the next one. Start with [AmqpTestContext].
@NullMarked
package io.mainstay.it.amqp;

import org.jspecify.annotations.NullMarked;
