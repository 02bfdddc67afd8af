/// The parts of a messaging client that are the same in every protocol: limits, permissions, publishing, unacked deliveries and transactions.
///
/// Start with [BrokerClient] for a connection, and with [RequestClient] for a single request. AMQP 0-9-1 shares tags and windows between the consumers of a channel and does not copy bodies, so it uses the layer below: [MessagingClient], [TopologyAuthorizer] and [PublishRules].
@NullMarked
package io.mainstay.messaging.client;

import org.jspecify.annotations.NullMarked;
