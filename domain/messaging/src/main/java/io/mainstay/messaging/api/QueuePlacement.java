package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The nodes that host a queue, by node name.
///
/// @param leader the node that delivers the queue's messages, or `null` if there is currently no
///     leader
/// @param members all nodes that have a replica
/// @param online the members that are reachable
public record QueuePlacement(@Nullable String leader, List<String> members, List<String> online) {}
