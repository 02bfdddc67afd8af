/// Delayed exchanges on the leader of their raft group: routes and publishes messages when they are
/// due. Apply thread only. Start at [DelayedExchangeManager].
@NullMarked
package io.mainstay.messaging.queue.delay;

import org.jspecify.annotations.NullMarked;
