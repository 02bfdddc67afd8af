package io.mainstay.head.base.status;

import java.util.List;
import java.util.Map;

/// The status of one node.
///
/// @param addresses the URL of each listener, by name
/// @param groups the raft groups that have a replica on this node
public record NodeSummaryJson(
        String node,
        String version,
        String commit,
        long uptimeMs,
        Map<String, String> addresses,
        HealthJson health,
        MemoryJson memory,
        JournalJson journal,
        List<RaftGroupJson> groups) {}
