/// Queues that another node leads. What a connection asks of them goes there as an [SessionRequest]
/// and comes back as a [SessionResponse], over a [SessionLink]. At the connection's node stand
/// [RemoteQueueSession] and [RemoteCommandLog], at the leader's a [ServedSession] with a session of
/// its own in which nothing is different. Start at [RemoteSessionManager] and
/// [ServedSessionManager].
@NullMarked
package io.mainstay.messaging.queue.remote;

import org.jspecify.annotations.NullMarked;
