package io.mainstay.registry.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.registry.api.ServiceName;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The raft groups that store the registry until it is sharded. They have a replica on every
/// node.
///
/// @param groups may still be under construction; not called before [RegistryService#start()]
/// @param slots maps each service to its raft group
public record RegistryGroups(Supplier<RaftGroups> groups, Supplier<SlotMap> slots) {

    private static final long MAX_LAG_ENTRIES = 100;

    List<RaftGroup> all() {
        return groups.get().hosted(GroupKind.of(slots.get().groupOfSlot(0)));
    }

    RaftGroup group(int id) {
        return groups.get().group(id);
    }

    /// Returns the leader by raft group id; -1 if there is none.
    Map<Integer, Integer> leaders() {
        Map<Integer, Integer> leaders = new TreeMap<>();
        all().forEach(group -> leaders.put(group.id(), group.status().leader()));
        return leaders;
    }

    /// Returns the nodes that vote in any of the groups.
    Set<Integer> voters() {
        Set<Integer> voters = new HashSet<>();
        all().forEach(group -> voters.addAll(group.status().voters()));
        return voters;
    }

    /// Returns whether all replicas have a leader, and have applied nearly all that they know to be committed.
    boolean isCurrent() {
        return all().stream()
                .allMatch(
                        group ->
                                group.hasLiveLeader()
                                        && group.status().highWatermark()
                                                        - group.status().appliedOffset()
                                                <= MAX_LAG_ENTRIES);
    }

    boolean isOutdated() {
        return all().stream().anyMatch(RaftGroup::isOutdated);
    }

    /// Like [#leaders], but also returns -1 if this node has lost contact with the leader.
    Map<Integer, Integer> reachableLeaders() {
        Map<Integer, Integer> leaders = new TreeMap<>();
        all().forEach(
                        group ->
                                leaders.put(
                                        group.id(),
                                        group.hasLiveLeader() ? group.status().leader() : -1));
        return leaders;
    }

    /// Returns the earliest of the groups' clocks, which timestamp their entries.
    long timeMs() {
        return all().stream().mapToLong(RaftGroup::timeMs).min().orElse(0);
    }

    RaftGroup homeOf(ServiceName name) {
        return group(groupOf(name.namespace(), name.service()));
    }

    int groupOf(String namespace, String service) {
        return slots.get().groupOf(namespace, service);
    }
}
