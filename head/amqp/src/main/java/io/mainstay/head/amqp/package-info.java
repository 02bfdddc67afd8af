/// Implements AMQP 0-9-1 with RabbitMQ's extensions. This package only translates between frames
/// and calls to the messaging domain.
///
/// A connection ([AmqpConnection]) stays on one event loop for its lifetime and never blocks it. A
/// channel ([AmqpChannel]) executes its methods in order. A method that waits for the messaging
/// domain delays only later methods of the same channel. [AmqpLimits] bounds all input from
/// untrusted clients. Start with [AmqpHead].
@NullMarked
package io.mainstay.head.amqp;

import org.jspecify.annotations.NullMarked;
