package io.mainstay.head.base;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/// The nodes of the cluster, for heads that show and change them. Thread-safe; does not block. What it answers are figures by name, as those of [NodeStatus]; a failure
/// has a sentence for people.
public interface ClusterAdmin {

    /// Nodes and raft groups, as all nodes that answer within two seconds tell of them.
    CompletionStage<Map<String, Object>> overview();

    /// Whether a node can be stopped at this moment without a standstill, and if not why.
    ///
    /// @param node its name or number
    CompletionStage<Map<String, Object>> checkSafeToStop(String node);

    /// Lets one more node in.
    ///
    /// @param address `host:port` at which it will reach this one; without a port the usual one. Empty will do for a node that has others
    CompletionStage<Map<String, Object>> invite(String address);

    /// Has a node lead nothing, so that it can be stopped without a pause, or lead again.
    ///
    /// @param node its name or number
    CompletionStage<Map<String, Object>> drain(String node, boolean drained);

    /// Has all nodes write what their newest common release reads, from which there is no way back to the one before.
    ///
    /// @param dryRun only says so
    CompletionStage<Map<String, Object>> finalizeUpgrade(boolean dryRun);

    /// Gives all nodes certificates of a new authority.
    CompletionStage<Map<String, Object>> rotateCa();

    /// What would happen if a node was taken out of the cluster for good, and whether it can be.
    ///
    /// @param node its name or number
    CompletionStage<Map<String, Object>> planRemoval(String node);

    /// Takes a node out of the cluster for good, unless the others would stand still without it.
    ///
    /// @param node its name or number
    /// @param allowDataLoss also if something is on no other node
    CompletionStage<Map<String, Object>> remove(String node, boolean allowDataLoss);

    /// What would happen if another node took the place of one, and whether it can.
    ///
    /// @param node its name or number
    CompletionStage<Map<String, Object>> planReplacement(String node);

    /// Has another node take the place of one, which goes when nothing needs it any more; or has it
    /// stay after all.
    ///
    /// @param node its name or number
    /// @param allowDataLoss also if queues are on this node only
    CompletionStage<Map<String, Object>> replace(String node, boolean cancel, boolean allowDataLoss);

    /// Has each node lead about the same, by what the raft groups have to do.
    ///
    /// @param measurePeriod how long that is watched
    /// @param roundRobin has each lead as many raft groups as the next one instead, as it is unless
    ///     somebody asks
    /// @param dryRun only says what would change
    CompletionStage<Map<String, Object>> rebalance(
            Duration measurePeriod, boolean roundRobin, boolean dryRun);

    /// Whose copies of queues had better be on which other node, by free disk and load; or what happens if those of one node go to another.
    ///
    /// @param from its name or number, and `to` likewise; both empty: what is best
    CompletionStage<Map<String, Object>> planReplicaMove(String from, String to);

    /// Has the copies of queues of one node go to another, see [#planReplicaMove]. The first keeps
    /// them until all are there.
    CompletionStage<Map<String, Object>> moveReplicas(String from, String to);

    /// Has the copies that are about to leave a node stay there.
    ///
    /// @param node its name or number
    CompletionStage<Map<String, Object>> cancelReplicaMove(String node);
}
