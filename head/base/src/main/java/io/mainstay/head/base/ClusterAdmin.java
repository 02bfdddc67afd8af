package io.mainstay.head.base;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/// Cluster status and membership operations for admin heads. Thread-safe; no call blocks.
///
/// Results are maps of named values, as in [NodeStatus]. A failure has a user-facing message.
public interface ClusterAdmin {

    /// Returns the nodes and raft groups, as reported by all nodes that respond within two seconds.
    CompletionStage<Map<String, Object>> overview();

    /// Checks whether a node can be stopped now without an outage, and gives the reason if not.
    ///
    /// @param node the node's name or id
    CompletionStage<Map<String, Object>> checkSafeToStop(String node);

    /// Like [#checkSafeToStop], for this node.
    CompletionStage<StopCheck> checkLocalNodeSafeToStop();

    /// @param isOnlyNode whether the cluster has no other node
    /// @param message a user-facing explanation of `isSafe`
    record StopCheck(boolean isOnlyNode, boolean isSafe, String message) {}

    /// Invites one more node to join the cluster.
    ///
    /// @param address the `host:port` at which the new node will reach this one; the port is
    ///     optional. May be empty if this node already has peers
    CompletionStage<Map<String, Object>> invite(String address);

    /// Moves all leadership off a node so that it can be stopped without a pause, or lets it lead
    /// again.
    ///
    /// @param node the node's name or id
    CompletionStage<Map<String, Object>> drain(String node, boolean drained);

    /// Finalizes an upgrade: all nodes switch to the newest format level that they all support. A
    /// downgrade is impossible afterwards.
    ///
    /// @param dryRun only reports what would change
    CompletionStage<Map<String, Object>> finalizeUpgrade(boolean dryRun);

    /// Issues certificates from a new CA to all nodes.
    CompletionStage<Map<String, Object>> rotateCa();

    /// Reports whether a node can be removed permanently, and what the effect would be.
    ///
    /// @param node the node's name or id
    CompletionStage<Map<String, Object>> planRemoval(String node);

    /// Removes a node permanently, unless the remaining nodes would be unavailable without it.
    ///
    /// @param node the node's name or id
    /// @param allowDataLoss removes it even if it has the only replica of some data
    CompletionStage<Map<String, Object>> remove(String node, boolean allowDataLoss);

    /// Reports whether another node can replace this one, and what the effect would be.
    ///
    /// @param node the node's name or id
    CompletionStage<Map<String, Object>> planReplacement(String node);

    /// Starts or cancels the replacement of a node. The old node is removed once nothing depends on
    /// it.
    ///
    /// @param node the node's name or id
    /// @param allowDataLoss replaces it even if it has the only replica of some queues
    CompletionStage<Map<String, Object>> replace(
            String node, boolean cancel, boolean allowDataLoss);

    /// Balances leadership across the nodes by the load of the raft groups.
    ///
    /// @param measurePeriod the time over which the load is measured
    /// @param roundRobin gives each node the same number of raft groups instead, which is the
    ///     default distribution
    /// @param dryRun only reports what would change
    CompletionStage<Map<String, Object>> rebalance(
            Duration measurePeriod, boolean roundRobin, boolean dryRun);

    /// Plans a move of queue replicas from one node to another, or recommends one based on free
    /// disk space and load.
    ///
    /// @param from a node's name or id, as is `to`; leave both empty for a recommendation
    CompletionStage<Map<String, Object>> planReplicaMove(String from, String to);

    /// Moves the queue replicas of one node to another, see [#planReplicaMove]. The source keeps
    /// its replicas until the target has all of them.
    CompletionStage<Map<String, Object>> moveReplicas(String from, String to);

    /// Cancels the pending move of replicas off a node.
    ///
    /// @param node the node's name or id
    CompletionStage<Map<String, Object>> cancelReplicaMove(String node);
}
