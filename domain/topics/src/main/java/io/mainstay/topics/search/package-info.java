/// Searches partitions by key, offset or timestamp, and finds aborted records. Parses batches with
/// Kafka's client classes. Start with [RecordSearcher] and [TimestampSearch].
@NullMarked
package io.mainstay.topics.search;

import org.jspecify.annotations.NullMarked;
