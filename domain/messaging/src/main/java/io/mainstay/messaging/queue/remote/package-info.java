/// Access to queues whose leader is another node. A connection sends a [SessionRequest] and
/// receives a [SessionResponse] over a [SessionLink].
///
/// The connection's node has a [RemoteQueueSession] and a [RemoteCommandLog]. The leader has a
/// [ServedSession], which wraps an ordinary local session. Start at [RemoteSessionManager] and
/// [ServedSessionManager].
@NullMarked
package io.mainstay.messaging.queue.remote;

import org.jspecify.annotations.NullMarked;
