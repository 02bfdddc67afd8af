/// Indexes messages by their keys and ids. Each replica derives its own index from committed records.
/// It is a cache: what it lacks is scanned, so it is not synced, replicated or backed up. Start at [KeyIndex].
@NullMarked
package io.mainstay.rocketmq.index;

import org.jspecify.annotations.NullMarked;
