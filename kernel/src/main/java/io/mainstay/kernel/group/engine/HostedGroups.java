package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// The raft groups with a replica on this node. Thread-safe.
public final class HostedGroups {

    private final List<GroupRunner> all = new CopyOnWriteArrayList<>();
    private final Map<Integer, GroupRunner> byId = new ConcurrentHashMap<>();

    /// Adds a group whose id is higher than all others.
    void add(GroupRunner runner) {
        byId.put(runner.group().id, runner);
        all.add(runner);
    }

    /// Returns a live list of the groups, ordered by id. Callers must not modify it.
    public List<GroupRunner> all() {
        return all;
    }

    /// Returns null if the group has no replica on this node.
    @Nullable GroupRunner find(int id) {
        return byId.get(id);
    }

    /// @param id the id of a group with a replica on this node
    public GroupRunner get(int id) {
        return Check.present(byId.get(id), "raft group %d has no replica on this node", id);
    }
}
