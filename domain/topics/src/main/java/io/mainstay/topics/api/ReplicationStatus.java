package io.mainstay.topics.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.SortedSet;

/// Reports which nodes host each partition and how far they have replicated it. Thread-safe;
/// nothing blocks.
public interface ReplicationStatus {

    /// A replica that has not caught up with its leader for this long is out of sync.
    long MAX_LAG_MS = 10_000;

    /// Ids of all nodes of the cluster, reachable or not.
    SortedSet<Integer> nodes();

    /// Returns the nodes that may host a new partition.
    SortedSet<Integer> dataNodes();

    /// Whether a node is this one or connected to it.
    boolean isReachable(int node);

    /// Whether another node serves all data, and not only the partitions that it leads.
    boolean isServing(int node);

    /// Returns the ids of the nodes that host a partition, whether or not it has a leader. As in
    /// Kafka, the preferred leader comes first, and a move lists both its sources and its targets.
    List<Integer> replicas(TopicView topic, int partition);

    /// Returns the node that should lead a partition; -1 if the cluster prefers none.
    int preferredLeader(TopicView topic, int partition);

    /// Returns the move of a partition's raft group; `null` if none is in progress.
    @Nullable Reassignment reassignment(TopicView topic, int partition);

    /// Returns how many replicas a partition has once its move, if any, is complete.
    int replicaCount(TopicView topic, int partition);

    /// Returns a topic's replication factor. A cluster with fewer nodes keeps fewer replicas.
    int factor(TopicView topic);

    /// Returns the replication factor that a new topic gets: 1, 3 or 5, and at least the requested
    /// one and the cluster's minimum.
    ///
    /// @param requested 0 for the default
    int effectiveFactor(int requested);

    /// The replicas that are reachable and have caught up with the leader within [#MAX_LAG_MS],
    /// including the leader. Other nodes learn of a lagging replica about a second after the
    /// leader.
    List<Integer> inSyncReplicas(TopicView topic, int partition);

    /// The state of the raft group that holds the cluster's metadata; `null` while it has no leader
    /// or the leader has not reported.
    @Nullable Quorum metadataQuorum();

    /// A raft group as its leader sees it.
    ///
    /// @param replicas all replicas, including the leader
    record Quorum(int leader, int epoch, long highWatermark, List<Replica> replicas) {}

    /// A replica of a raft group.
    ///
    /// @param endOffset -1 if unknown
    /// @param sinceFetchMs time since its last fetch; -1 if it has not fetched from this leader
    /// @param lagMs time since it last had all of the leader's log
    record Replica(int node, boolean voter, long endOffset, long sinceFetchMs, long lagMs) {}

    /// The nodes that gain and lose a replica.
    record Reassignment(List<Integer> adding, List<Integer> removing) {}
}
