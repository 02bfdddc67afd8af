package io.mainstay.keyspace.placement;

import java.util.List;

/// The raft groups for keys and their nodes, as this node knows them. Thread-safe and non-blocking.
public interface KeyGroups {
    /// Returns the group that every node hosts. It has the directory, and the namespaces that have not moved.
    int home();

    /// Whether the cluster is large enough for namespaces to leave the home group.
    boolean spreadsNamespaces();

    /// Whether namespaces may move only to even out the groups.
    boolean isAutoBalanced();

    /// Returns the active groups of all pools, without the home group.
    List<Integer> all();

    /// Returns the active groups that may hold a namespace.
    List<Integer> poolOf(String namespace);

    /// Requests one group for each node of the namespace's pool, and at least `minGroups`.
    void growPool(String namespace, int minGroups);

    /// Whether the operator has removed all replicas of the group.
    boolean isLost(int group);

    /// Returns the nodes that have a complete replica and keep it; failing that, those that still have one.
    List<Integer> nodesOf(int group);

    /// Returns -1 if no leader is known.
    int leaderOf(int group);
}
