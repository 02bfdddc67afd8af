/// The replicated state of queues: index entries that point to message payloads, and which of them
/// are settled. Deterministic. Start at [QueueMachine].
@NullMarked
package io.mainstay.messaging.queue.state;

import org.jspecify.annotations.NullMarked;
