/// The socket handling that the messaging protocols share: ports, logins, the order of requests, backpressure and heartbeats. Start with [MessagingSocket].
@NullMarked
package io.mainstay.head.messaging;

import org.jspecify.annotations.NullMarked;
