/// STOMP 1.0 to 1.2 over TCP and WebSocket, with RabbitMQ's destinations and the headers of RabbitMQ and ActiveMQ. Start with [StompConnection]. A connection's objects are confined to its event loop.
@NullMarked
package io.mainstay.head.stomp;

import org.jspecify.annotations.NullMarked;
