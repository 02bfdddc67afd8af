/// Consumer groups, by Kafka's own coordinator: who is a member, who reads which partition, and how
/// far everybody has read.
///
/// The coordinator runs where the raft group is led, beside its state machine. It computes with
/// what it has in memory and writes records, which are ours to keep: they go through the log into
/// [io.mainstay.log.state.ConsumerGroupsMachine]. Whoever leads next reads them there and goes on;
/// members that were just joining join again.
///
/// ```
/// head → ConsumerGroups → Kafka's service → CoordinatorPartition → log → table of the machine
///                               ↑ what is on the disk now ──────┘
/// ```
/// It is an inner part of Kafka, pinned with the raft engine: only this package sees it. Start with
/// [ConsumerGroupCoordinator].
@NullMarked
package io.mainstay.log.coordinator;

import org.jspecify.annotations.NullMarked;
