/// Log compaction: removes the records that a newer record with the same key supersedes. Parses
/// batches with Kafka's client classes. Start with [CompactionPass].
@NullMarked
package io.mainstay.topics.compact;

import org.jspecify.annotations.NullMarked;
