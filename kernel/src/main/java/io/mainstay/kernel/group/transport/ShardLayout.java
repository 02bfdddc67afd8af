package io.mainstay.kernel.group.transport;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupKind;

/// Assigns raft groups to *shards*. A shard is a driver thread, an apply thread and a connection to
/// each peer. The assignment is local to a process: it is not stored, and nodes may differ in it.
///
/// `meta`, the services groups and the registry groups share the control shard. Their domains rely on that, and share
/// state between these groups without locks.
///
/// Groups with Redis keys run users' scripts, so they have their own shard. Its scheduler starts on demand.
///
/// @param dataShards the number of shards for all other groups; with 0 the control shard runs them
public record ShardLayout(int dataShards) {
    public static final int CONTROL_SHARD = 0;
    public static final int MAX_DATA_SHARDS = 16;
    public static final ShardLayout SINGLE = new ShardLayout(0);

    public ShardLayout {
        Check.that(
                dataShards >= 0 && dataShards <= MAX_DATA_SHARDS,
                "invalid number of data shards: %d",
                dataShards);
    }

    /// Returns the number of shards without the keyspace shard.
    public int size() {
        return 1 + dataShards;
    }

    public int keyspaceShard() {
        return size();
    }

    public int shardOf(int group) {
        if (GroupKind.holdsKeys(group)) {
            return keyspaceShard();
        }
        return GroupKind.META.has(group)
                        || GroupKind.SERVICES.has(group)
                        || GroupKind.REGISTRY.has(group)
                ? CONTROL_SHARD
                : dataShard(group);
    }

    /// Maps a number, counted from 1, to a shard that runs data groups.
    public int dataShard(int number) {
        return dataShards == 0 ? CONTROL_SHARD : 1 + Math.floorMod(number - 1, dataShards);
    }

    /// Returns the name of a shard's thread.
    public String threadName(String role, int shard) {
        if (shard == keyspaceShard()) {
            return "keyspace-" + role;
        }
        return shard == CONTROL_SHARD ? "mainstay-" + role : "data-" + role + "-" + shard;
    }
}
