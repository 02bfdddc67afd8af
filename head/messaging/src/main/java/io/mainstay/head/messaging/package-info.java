/// The connection handling that the queue protocols share: ports, logins, heartbeats, backpressure,
/// the connection list and closing. Start with [MessagingConnection]. [MessagingSocket] adds the order
/// of requests for all protocols but AMQP 0-9-1, whose channels have their own.
@NullMarked
package io.mainstay.head.messaging;

import org.jspecify.annotations.NullMarked;
