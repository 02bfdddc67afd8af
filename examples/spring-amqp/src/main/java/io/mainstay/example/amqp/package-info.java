/// Order processing with stock Spring AMQP, without Mainstay on the class path.
///
/// One program runs as order, payment or notification, selected by its profiles. Start with
/// [OrdersApplication]; [Topology] declares the exchanges and queues.
@NullMarked
package io.mainstay.example.amqp;

import org.jspecify.annotations.NullMarked;
