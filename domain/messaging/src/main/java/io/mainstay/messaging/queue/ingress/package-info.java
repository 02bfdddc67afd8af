/// Batches messages and commands into proposals for the raft groups that host queues. Start at
/// [QueueIngress].
@NullMarked
package io.mainstay.messaging.queue.ingress;

import org.jspecify.annotations.NullMarked;
