package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.transport.ShardLayout;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;

/// The raft groups with a replica on this node. Thread-safe.
public final class HostedGroups {

    private final List<GroupRunner> all = new CopyOnWriteArrayList<>();
    private final Map<Integer, GroupRunner> byId = new ConcurrentHashMap<>();

    private volatile IntSupplier formatLevel = () -> FormatLevel.NEWEST;

    private final ShardLayout shards;
    private final List<List<GroupRunner>> byShard = new ArrayList<>();

    public HostedGroups(ShardLayout shards) {
        this.shards = shards;
        for (int shard = 0; shard <= shards.keyspaceShard(); shard++) {
            byShard.add(new CopyOnWriteArrayList<>());
        }
    }

    /// Returns a live list of one shard's groups.
    List<GroupRunner> inShard(int shard) {
        return byShard.get(shard);
    }

    /// Adds the groups, so that [#all] shows all of them or none.
    void add(List<GroupRunner> runners) {
        for (GroupRunner runner : runners) {
            runner.group().limitFormatLevel(this::formatLevel);
            byId.put(runner.group().id, runner);
            inShard(shards.shardOf(runner.group().id)).add(runner);
        }
        all.addAll(runners);
        all.sort(Comparator.comparingInt(runner -> runner.group().id));
    }

    void remove(List<GroupRunner> runners) {
        all.removeAll(runners);
        byShard.forEach(shard -> shard.removeAll(runners));
        runners.forEach(runner -> byId.remove(runner.group().id));
    }

    /// See [io.mainstay.kernel.host.RaftGroups#limitFormatLevel].
    public void limitFormatLevel(IntSupplier level) {
        formatLevel = level;
        all.forEach(runner -> runner.group().limitFormatLevel(this::formatLevel));
    }

    private int formatLevel() {
        return formatLevel.getAsInt();
    }

    /// Returns a live list of the groups, ordered by id. Callers must not modify it.
    public List<GroupRunner> all() {
        return all;
    }

    /// Returns null if the group has no replica on this node.
    public @Nullable GroupRunner find(int id) {
        return byId.get(id);
    }

    /// @param id the id of a group with a replica on this node
    public GroupRunner get(int id) {
        return Check.present(byId.get(id), "raft group %d has no replica on this node", id);
    }
}
