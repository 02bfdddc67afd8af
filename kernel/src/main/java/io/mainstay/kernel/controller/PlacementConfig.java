package io.mainstay.kernel.controller;

import java.time.Duration;

/// The settings of a node's [PlacementService]. All but the first two count only at the leader of
/// `meta`.
///
/// @param acceptsReplicas whether this node may host replicas of data groups
/// @param minFactor the minimum replication factor to store for the cluster; 0 keeps the stored one
/// @param autoBalance whether replicas move without a request only to even out the nodes
/// @param maxMovesPerNode the most replicas that one node builds at a time
/// @param rebuildAfter the downtime after which a node's replicas are rebuilt; zero for never
/// @param cancelAfter the downtime after which moves to a node are cancelled
/// @param balanceAfter how long the set of usable nodes must be unchanged before balancing, so that
///     nodes which join together cause one round of moves
public record PlacementConfig(
        boolean acceptsReplicas,
        int minFactor,
        boolean autoBalance,
        int maxMovesPerNode,
        Duration rebuildAfter,
        Duration cancelAfter,
        Duration balanceAfter) {
    public static final Duration DEFAULT_CANCEL_AFTER = Duration.ofSeconds(30);
    public static final Duration DEFAULT_BALANCE_AFTER = Duration.ofSeconds(5);
}
