/// The way of messages and commands into the logs of raft groups with queues. Start at
/// [QueueIngress].
@NullMarked
package io.mainstay.messaging.queue.ingress;

import org.jspecify.annotations.NullMarked;
