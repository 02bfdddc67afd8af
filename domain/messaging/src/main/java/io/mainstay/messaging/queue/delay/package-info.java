/// Delayed exchanges where their raft group is led: what is due is routed and published. Apply
/// thread only. Start at [DelayedExchangeManager].
@NullMarked
package io.mainstay.messaging.queue.delay;

import org.jspecify.annotations.NullMarked;
