/// Raft commands of this domain and their encodings. Topic changes go to `meta`; record batches go
/// to the raft groups that host their partitions. Start with [PartitionCommand] and
/// [TopicMetadataCommand].
@NullMarked
package io.mainstay.topics.command;

import org.jspecify.annotations.NullMarked;
