package io.mainstay.server.controller;

import io.mainstay.server.health.ClusterStatusSnapshot;

import java.util.List;

/// The moves of data replicas that a [ReplicaMover] would make, or why it would make none.
///
/// @param problem the reason why no move is possible; empty if it is possible
/// @param moves empty if the replicas are already well placed
record ReplicaMovePlan(String problem, List<Move> moves) {

    /// @param from the source, or [#ANY_NODE]; likewise `to`
    /// @param reason why the target is better than the source, as a message fragment
    record Move(int from, int to, String reason) {}

    /// Stands for the nodes that the controller chooses.
    static final int ANY_NODE = 0;

    static final String INCOMPLETE_REQUEST =
            "Specify both the source and the target node, or neither.";

    /// Returns the command that cancels the move off a node.
    static String undoCommand(ClusterStatusSnapshot now, int from) {
        return "mainstay cluster move-replicas %s --undo"
                .formatted(ClusterStatusSnapshot.commandLineName(now.names(), from));
    }

    /// Returns why a node cannot take replicas; empty if it can.
    static String targetProblem(ClusterStatusSnapshot now, int to) {
        if (!now.capacity(to).acceptsReplicas()) {
            return "%s does not accept data replicas: its key cluster.replicas is false."
                    .formatted(now.name(to));
        }
        return now.isDiskLow(to) ? "%s is low on disk.".formatted(now.name(to)) : "";
    }

    static ReplicaMovePlan rejected(String reason) {
        return new ReplicaMovePlan(reason, List.of());
    }
}
