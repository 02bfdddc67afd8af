/// The connection's half of queues: finds for each call the raft group that it is meant for. Event
/// loop only. Start at [RoutingQueueSession].
@NullMarked
package io.mainstay.messaging.queue.session;

import org.jspecify.annotations.NullMarked;
