/// Coordinates consumer groups and producer transactions. Kafka's own group coordinator manages
/// membership, partition assignment and committed offsets.
///
/// The group coordinator runs on the raft group's leader, next to the state machine. It works from
/// memory and emits records, which this package replicates through the raft log into
/// [ConsumerGroupsMachine]. After a failover the new leader loads them from there; members that
/// were in the middle of joining join again.
///
/// ```
/// head → ConsumerGroupCoordinator → Kafka's service → GroupCoordinatorPartition → raft log → table
///                                         ↑ committed offset ──────────────────────────┘
/// ```
/// The group coordinator is an internal Kafka API, pinned to the same version as the raft engine.
/// Only this package may use it. Start with [ConsumerGroupCoordinator] or [TransactionCoordinator].
@NullMarked
package io.mainstay.topics.coordinator;

import org.jspecify.annotations.NullMarked;
