package io.mainstay.registry.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The raft groups that hold the registry: those of the kind `SERVICES`, which have a member on every node.
///
/// @param groups may still be under construction when this is made: asked from [RegistryService#start()] on, not before
/// @param slots which of them holds a service
public record RegistryGroups(Supplier<RaftGroups> groups, Supplier<SlotMap> slots) {

    List<RaftGroup> all() {
        return groups.get().hosted(GroupKind.SERVICES);
    }

    RaftGroup group(int id) {
        return groups.get().group(id);
    }

    /// The node that leads, by id of the group; -1 where there is none.
    Map<Integer, Integer> leaders() {
        Map<Integer, Integer> leaders = new TreeMap<>();
        all().forEach(group -> leaders.put(group.id(), group.status().leader()));
        return leaders;
    }

    /// The same, but -1 also where this node does not hear the leader any more.
    Map<Integer, Integer> reachableLeaders() {
        Map<Integer, Integer> leaders = new TreeMap<>();
        all().forEach(
                        group ->
                                leaders.put(
                                        group.id(),
                                        group.hasLiveLeader() ? group.status().leader() : -1));
        return leaders;
    }

    /// The time that no group has not reached yet, by which their entries are stamped.
    long timeMs() {
        return all().stream().mapToLong(RaftGroup::timeMs).min().orElse(0);
    }

    int groupOf(String namespace, String service) {
        return slots.get().groupOf(namespace, service);
    }
}
