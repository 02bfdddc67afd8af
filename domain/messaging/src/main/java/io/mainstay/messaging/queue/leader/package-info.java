/// What the leader of a raft group knows of its queues beyond the log: who consumes, what is in
/// hand, what is ready. Apply thread only, but for [LeaderSession] and [ConsumerHandle], by which
/// connections ask. Start at [QueueDispatcher].
@NullMarked
package io.mainstay.messaging.queue.leader;

import org.jspecify.annotations.NullMarked;
