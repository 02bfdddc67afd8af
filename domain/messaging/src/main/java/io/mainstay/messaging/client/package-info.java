/// The parts of a messaging client that are the same in every protocol: limits, permissions and
/// unacked deliveries. Start with [MessagingClient] for a connection, and with [RequestClient] for
/// a single request.
@NullMarked
package io.mainstay.messaging.client;

import org.jspecify.annotations.NullMarked;
