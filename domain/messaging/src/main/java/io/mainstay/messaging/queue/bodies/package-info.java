/// Loads the bytes of stored messages from the cache or from disk. Start at [MessageLoader].
@NullMarked
package io.mainstay.messaging.queue.bodies;

import org.jspecify.annotations.NullMarked;
