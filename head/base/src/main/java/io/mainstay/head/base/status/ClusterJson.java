package io.mainstay.head.base.status;

import java.util.List;

/// The nodes and raft groups of the cluster, and the failures that it can tolerate.
public record ClusterJson(
        String cluster,
        String state,
        String verdict,
        String clocks,
        String zones,
        String moving,
        int movingFrom,
        int format,
        boolean balanced,
        int underReplicated,
        List<GroupMoveJson> moves,
        List<ClusterNodeJson> nodes,
        List<ClusterGroupJson> groups) {}
