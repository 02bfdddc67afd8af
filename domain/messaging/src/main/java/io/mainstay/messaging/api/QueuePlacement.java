package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Where a queue is in a cluster, by the names of nodes.
///
/// @param leader the node that gives its messages away; `null`: there is none at the moment
/// @param members all nodes that have what it holds
/// @param online those of them that can be reached
public record QueuePlacement(@Nullable String leader, List<String> members, List<String> online) {}
