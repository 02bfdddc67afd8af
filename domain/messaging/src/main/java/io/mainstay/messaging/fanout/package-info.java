/// Topic subscriptions that end with their connection and need no acks. They share one queue for
/// each node and virtual host. Start with [TopicFanout].
@NullMarked
package io.mainstay.messaging.fanout;

import org.jspecify.annotations.NullMarked;
