package io.mainstay.head.base.status;

import java.util.List;

/// The placement of the data replicas, and the proposed moves.
public record ReplicaPlanJson(
        String objection, List<ReplicaMoveJson> moves, List<NodeCapacityJson> nodes) {}
