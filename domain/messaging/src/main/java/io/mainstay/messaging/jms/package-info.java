/// Maps the destinations, subscriptions and client ids of JMS onto queues and bindings, for OpenWire
/// and AMQP 1.0 alike. All of their state is in the topology. Start with [JmsClient].
@NullMarked
package io.mainstay.messaging.jms;

import org.jspecify.annotations.NullMarked;
