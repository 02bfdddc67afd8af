package io.mainstay.head.base;

import io.mainstay.head.base.status.ClusterJson;
import io.mainstay.head.base.status.DrainedJson;
import io.mainstay.head.base.status.InvitationJson;
import io.mainstay.head.base.status.MayStopJson;
import io.mainstay.head.base.status.NodeNumberJson;
import io.mainstay.head.base.status.RebalanceJson;
import io.mainstay.head.base.status.RemovalJson;
import io.mainstay.head.base.status.RemovedNodeJson;
import io.mainstay.head.base.status.ReplacementJson;
import io.mainstay.head.base.status.ReplicaPlanJson;
import io.mainstay.head.base.status.UpgradeJson;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/// Cluster status and membership operations for admin heads. Thread-safe; no call blocks.
///
/// A failure has a user-facing message.
public interface ClusterAdmin {

    /// Returns the nodes and raft groups, as reported by all nodes that respond within two seconds.
    CompletionStage<ClusterJson> overview();

    /// Checks whether a node can be stopped now without an outage, and gives the reason if not.
    ///
    /// @param node the node's name or id
    CompletionStage<MayStopJson> checkSafeToStop(String node);

    /// Checks whether the cluster stays available without this node.
    CompletionStage<StopCheck> checkLocalNodeSafeToStop();

    /// @param isOnlyNode whether the cluster has no other node
    /// @param message a user-facing explanation of `isSafe`
    record StopCheck(boolean isOnlyNode, boolean isSafe, String message) {}

    /// Invites one more node to join the cluster.
    ///
    /// @param address the `host:port` at which the new node will reach this one; the port is
    ///     optional. May be empty if this node already has peers
    CompletionStage<InvitationJson> invite(String address);

    /// Moves all leadership off a node so that it can be stopped without a pause, or lets it lead
    /// again.
    ///
    /// @param node the node's name or id
    CompletionStage<DrainedJson> drain(String node, boolean drained);

    /// Finalizes an upgrade: all nodes switch to the newest format level that they all support. A
    /// downgrade is impossible afterwards.
    ///
    /// @param dryRun only reports what would change
    CompletionStage<UpgradeJson> finalizeUpgrade(boolean dryRun);

    /// Issues certificates from a new CA to all nodes.
    CompletionStage<?> rotateCa();

    /// Reports whether a node can be removed permanently, and what the effect would be.
    ///
    /// @param node the node's name or id
    /// @param evacuate see [#remove]
    CompletionStage<RemovalJson> planRemoval(String node, boolean evacuate);

    /// Removes a node permanently, unless the remaining nodes would be unavailable without it.
    ///
    /// @param node the node's name or id
    /// @param allowDataLoss removes it even if it has the only replica of some data
    /// @param evacuate first moves the replicas of a running node to other nodes, if possible. The
    ///     removal is then still pending in the response
    CompletionStage<RemovedNodeJson> remove(String node, boolean allowDataLoss, boolean evacuate);

    /// Reports whether another node can replace this one, and what the effect would be.
    ///
    /// @param node the node's name or id
    CompletionStage<ReplacementJson> planReplacement(String node);

    /// Starts the replacement of a node. The old node is removed once nothing depends on it.
    ///
    /// @param node the node's name or id
    /// @param allowDataLoss replaces it even if it has the only replica of some queues
    CompletionStage<ReplacementJson> replace(String node, boolean allowDataLoss);

    /// Cancels the replacement of a node that has not been removed yet.
    ///
    /// @param node the node's name or id
    CompletionStage<NodeNumberJson> cancelReplacement(String node);

    /// Balances leadership across the nodes by the load of the raft groups.
    ///
    /// @param measurePeriod the time over which the load is measured
    /// @param roundRobin gives each node the same number of raft groups instead, which is the
    ///     default distribution
    /// @param dryRun only reports what would change
    CompletionStage<RebalanceJson> rebalance(
            Duration measurePeriod, boolean roundRobin, boolean dryRun);

    /// Plans a move of queue replicas from one node to another, or recommends one based on free
    /// disk space and load.
    ///
    /// @param from a node's name or id, as is `to`; leave both empty for a recommendation
    CompletionStage<ReplicaPlanJson> planReplicaMove(String from, String to);

    /// Moves the queue replicas of one node to another, see [#planReplicaMove]. The source keeps
    /// its replicas until the target has all of them.
    CompletionStage<ReplicaPlanJson> moveReplicas(String from, String to);

    /// Cancels the pending move of replicas off a node.
    ///
    /// @param node the node's name or id
    CompletionStage<NodeNumberJson> cancelReplicaMove(String node);

    /// The decisions that a node leaves to an operator, because they may destroy data.
    interface Confirmations {
        /// Confirms that a gap in time is real, so that retention and the pruning of backups follow it.
        CompletionStage<?> confirmTime();

        /// Lets a raft group be copied to other nodes although some of its messages are corrupt.
        CompletionStage<?> acceptDamage(int group);
    }
}
