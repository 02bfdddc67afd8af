/// The queue commands in a data group's raft log, and their encoding. Start at [QueueCommand].
@NullMarked
package io.mainstay.messaging.queue.command;

import org.jspecify.annotations.NullMarked;
