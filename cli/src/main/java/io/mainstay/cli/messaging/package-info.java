/// Commands for queues, exchanges, bindings and the other AMQP resources, one class each. Start
/// with [io.mainstay.cli.messaging.QueueCli].
@NullMarked
package io.mainstay.cli.messaging;

import org.jspecify.annotations.NullMarked;
