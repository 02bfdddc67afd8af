/// Validates declarations and builds RabbitMQ's error messages for invalid ones. The rules are pure
/// functions of the client's request. Start with [QueueRules].
@NullMarked
package io.mainstay.messaging.topology.rules;

import org.jspecify.annotations.NullMarked;
