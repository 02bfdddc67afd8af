package io.mainstay.registry.service;

import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.shard.RegistryShards;
import io.mainstay.registry.state.SlotOwnership;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Finds the node that tracks a service's leases. Thread-safe.
///
/// Leases change hands in *units*: a services group, or a slot that has moved to a shard. A slot
/// move thus restarts leases and redirects heartbeats like a leader change.
final class LeaseRouting {
    /// Is added to a slot's number, and exceeds every group id.
    private static final int FIRST_SLOT_UNIT = 1_000_000;

    private final RegistryGroups groups;
    private final RegistryShards shards;

    /// By slot. Confined to the lease ticker.
    private final Map<Integer, RegistryShards.SlotTerm> terms = new HashMap<>();

    /// The last result of [#leaders], and its inputs.
    private record Routes(
            Map<Integer, Integer> owners,
            Map<Integer, Integer> byGroup,
            Map<Integer, Integer> byUnit) {}

    private volatile Routes routes = new Routes(Map.of(), Map.of(), Map.of());

    LeaseRouting(RegistryGroups groups, RegistryShards shards) {
        this.groups = groups;
        this.shards = shards;
    }

    private Map<Integer, Integer> movedSlots() {
        return shards.isActive() ? shards.map().owners() : Map.of();
    }

    int unitOf(ServiceName name) {
        int slot = SlotOwnership.slotOf(name);
        return movedSlots().containsKey(slot)
                ? FIRST_SLOT_UNIT + slot
                : groups.slots().get().groupOfSlot(slot);
    }

    /// Returns -1 if no leader is known.
    int leaderOf(ServiceName name) {
        return movedSlots().get(SlotOwnership.slotOf(name)) instanceof Integer shard
                ? shards.leaderOf(shard)
                : groups.homeOf(name).status().leader();
    }

    /// Returns the leader by unit; -1 if there is none.
    Map<Integer, Integer> leaders() {
        Map<Integer, Integer> owners = movedSlots();
        Map<Integer, Integer> byGroup = groups.leaders();
        owners.values().forEach(shard -> byGroup.computeIfAbsent(shard, shards::leaderOf));
        Routes last = routes;
        if (!last.owners.equals(owners) || !last.byGroup.equals(byGroup)) {
            Map<Integer, Integer> byUnit = new HashMap<>(byGroup);
            owners.forEach(
                    (slot, shard) ->
                            byUnit.put(FIRST_SLOT_UNIT + slot, byGroup.getOrDefault(shard, -1)));
            last = new Routes(owners, byGroup, byUnit);
            routes = last;
        }
        return last.byUnit;
    }

    /// Like [#leaders], but also returns -1 if this node has lost contact with the leader.
    Map<Integer, Integer> reachableLeaders() {
        return withSlots(
                groups.reachableLeaders(),
                shard -> shards.isReachable(shard) ? shards.leaderOf(shard) : -1);
    }

    private Map<Integer, Integer> withSlots(
            Map<Integer, Integer> leaders, UnaryOperator<Integer> leaderOfShard) {
        Map<Integer, Integer> byShard = new HashMap<>();
        movedSlots()
                .forEach(
                        (slot, shard) ->
                                leaders.put(
                                        FIRST_SLOT_UNIT + slot,
                                        byShard.computeIfAbsent(shard, leaderOfShard)));
        return leaders;
    }

    /// Returns the nodes that can lead a unit.
    Set<Integer> voters() {
        Set<Integer> voters = groups.voters();
        if (shards.isActive()) {
            shards.groups().forEach(shard -> voters.addAll(shard.hosts()));
        }
        return voters;
    }

    /// Reports the slots that this node has begun or ceased to lead. Call it before each tick of the leases.
    void updateLeadership(LeaseManager leases) {
        for (int slot : movedSlots().keySet()) {
            RegistryShards.SlotTerm term = shards.termOf(slot);
            if (term == null) {
                if (terms.remove(slot) != null) {
                    leases.onLeadershipLost(FIRST_SLOT_UNIT + slot);
                }
            } else if (!term.equals(terms.put(slot, term))) {
                leases.onLeadershipGained(FIRST_SLOT_UNIT + slot);
            }
        }
    }
}
