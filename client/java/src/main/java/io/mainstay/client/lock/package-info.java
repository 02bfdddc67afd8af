/// Distributed locks, semaphores and counters, stored on the nodes. Start with
/// [io.mainstay.client.lock.LockClient].
@NullMarked
package io.mainstay.client.lock;

import org.jspecify.annotations.NullMarked;
