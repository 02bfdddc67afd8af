/// The leader's in-memory state of a raft group's queues, which is not in the log: consumers,
/// unacked messages and ready messages.
///
/// Apply thread only, except for [LeaderSession] and [ConsumerHandle], through which connections
/// submit requests. Start at [QueueDispatcher].
@NullMarked
package io.mainstay.messaging.queue.leader;

import org.jspecify.annotations.NullMarked;
