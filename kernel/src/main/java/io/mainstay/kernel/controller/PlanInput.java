package io.mainstay.kernel.controller;

import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodeRoles;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// Everything that the [PlacementPlanner] knows. Immutable.
///
/// @param nodes the members of the cluster, ordered by id
/// @param loads by group id; a missing group counts as empty and idle
/// @param minReplicas see [DataGroups#minReplicas]
/// @param maxVoters the most voters that a group may have in a cluster of this size
/// @param maxMovesPerNode the most replicas that one node builds at a time
/// @param balance whether replicas may move only to even out zones, counts, disk or load
/// @param isStable whether no node has joined or begun to leave recently. Until then, no groups are
///     added for growth, and no replica leaves a node that is up
record PlanInput(
        DataGroups intent,
        List<Node> nodes,
        Map<Integer, Load> loads,
        int minReplicas,
        int maxVoters,
        int maxMovesPerNode,
        boolean balance,
        boolean isStable) {

    /// @param freeBytes the space above the watermark; negative if the node can take no replica now
    /// @param pinnedGroups the groups that the operator wants this node to lead
    /// @param failedGroups the groups of which this node has recently failed to build a replica
    /// @param listeners the names of its client listeners
    /// @param stalledGroups the groups whose new replica on this node receives nothing
    record Node(
            int id,
            String zone,
            Liveness liveness,
            Hosting hosting,
            long freeBytes,
            boolean drained,
            Set<Integer> pinnedGroups,
            Set<Integer> failedGroups,
            Set<String> listeners,
            Set<Integer> stalledGroups,
            NodeRoles roles) {
        Node(
                int id,
                String zone,
                Liveness liveness,
                Hosting hosting,
                long freeBytes,
                boolean drained,
                Set<Integer> pinnedGroups) {
            this(
                    id,
                    zone,
                    liveness,
                    hosting,
                    freeBytes,
                    drained,
                    pinnedGroups,
                    Set.of(),
                    Set.of(),
                    Set.of(),
                    NodeRoles.ALL);
        }
    }

    /// The size and the write rate of one replica of a group.
    record Load(long bytes, long writeBytesPerSecond) {
        static final Load NONE = new Load(0, 0);
    }

    enum Liveness {
        UP,
        /// Unreachable for no longer than a restart takes. Its groups are left alone.
        SUSPECT,
        /// Moves to it are cancelled.
        DOWN,
        /// Its replicas are rebuilt elsewhere.
        DEAD
    }

    /// Whether a node should host replicas, from best to worst.
    enum Hosting {
        /// Gets the replicas of an avoided node, and otherwise wins among equally loaded nodes.
        PREFERRED,
        ALLOWED,
        /// Hosts a replica only if no other node can.
        AVOIDED,
        /// Gets no replica, and keeps one only until another node can take it.
        FORBIDDEN
    }
}
