/// AMQP 1.0 on the AMQP port, with RabbitMQ's addresses and the conventions of Qpid JMS.
///
/// A connection has sessions, and a session has links. Links translate to the messaging domain's `BrokerClient`, which enforces permissions and limits. Everything is confined to the connection's event loop. Start at `Amqp10Connection`.
@NullMarked
package io.mainstay.head.amqp10;

import org.jspecify.annotations.NullMarked;
