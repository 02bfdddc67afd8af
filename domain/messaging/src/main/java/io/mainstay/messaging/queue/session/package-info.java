/// The connection's side of queues: routes each call to the raft group of its queue. Event loop
/// only. Start at [RoutingQueueSession].
@NullMarked
package io.mainstay.messaging.queue.session;

import org.jspecify.annotations.NullMarked;
