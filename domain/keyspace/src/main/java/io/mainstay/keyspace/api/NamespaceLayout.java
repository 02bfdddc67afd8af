package io.mainstay.keyspace.api;

import java.util.List;

/// The raft groups that hold a namespace's keys, as one node knows them.
///
/// @param isSettled whether no slots are moving or due to move
/// @param problem the reason why slots do not move, or empty
public record NamespaceLayout(
        int wantedShards, List<Shard> shards, boolean isSettled, String problem) {
    public static final int MAX_SHARDS = 64;

    /// @param name that of its raft group
    /// @param leader a raft id, or -1
    /// @param nodes those with a voting replica
    public record Shard(String name, SlotSet slots, int leader, List<Integer> nodes) {}

    /// Whether Redis Cluster's rules apply.
    public boolean isSplit() {
        return shards.size() > 1;
    }
}
