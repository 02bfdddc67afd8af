package io.mainstay.head.base.status;

import java.util.List;

/// Leadership transfers that even out the load of the nodes.
public record RebalanceJson(List<LeaderMoveJson> moves, List<NodeLoadJson> nodes) {}
