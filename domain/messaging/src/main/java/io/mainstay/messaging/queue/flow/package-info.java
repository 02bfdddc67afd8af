/// Flow control: briefly throttles publishers when the consumers of their queues lag. Start at
/// [ConsumerLagDetector].
@NullMarked
package io.mainstay.messaging.queue.flow;

import org.jspecify.annotations.NullMarked;
