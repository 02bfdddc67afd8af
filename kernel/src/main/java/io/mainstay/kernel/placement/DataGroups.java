package io.mainstay.kernel.placement;

import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.GroupKind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;

/// The data groups of the cluster and their intended placement, as stored in `meta`. Immutable.
///
/// @param byId all groups, including those that are not [active][DataGroup#isActive]
/// @param initialCount the number of groups that the cluster was bootstrapped with. They have the
///     lowest ids and the factor 3, and only they hold hash-routed names
/// @param lastId the highest [number][GroupKind#number] ever used; a number is never used twice
/// @param minFactor the lowest replication factor of any group; 0 in an upgraded cluster
///     until the operator sets one
/// @param requestedFactors the factors for which groups were requested
/// @param acceptsReplicas the setting `cluster.replicas` of each node that has reported it
/// @param rebalancing whether the operator has requested a rebalance that is not complete yet
/// @param reserved the groups that hold only partitions with a replica assignment
/// @param large the groups that new queues and partitions avoid because of their size
/// @param pools by id, for the groups that are not in the [general pool][NodePool#GENERAL]
/// @param requestedShards the wanted number of [#shards] by pool
public record DataGroups(
        SortedMap<Integer, DataGroup> byId,
        int initialCount,
        int lastId,
        int minFactor,
        Set<Integer> requestedFactors,
        Map<Integer, Boolean> acceptsReplicas,
        boolean rebalancing,
        Set<Integer> reserved,
        Set<Integer> large,
        GroupConstraints constraints,
        Map<Integer, NodePool> pools,
        Map<NodePool, Integer> requestedShards) {
    public static final int DEFAULT_FACTOR = 3;
    public static final int MAX_FACTOR = 5;

    /// Bounds the reserved groups, and those of each factor that are added for size.
    public static final int MAX_GROUPS_PER_NODE = 32;

    /// A large group counts as having this many more queues or partitions.
    private static final long LARGE_GROUP_LOAD = 1_000;

    public DataGroups {
        byId = Collections.unmodifiableSortedMap(new TreeMap<>(byId));
        requestedFactors = Collections.unmodifiableSet(new TreeSet<>(requestedFactors));
        acceptsReplicas = Collections.unmodifiableMap(new TreeMap<>(acceptsReplicas));
        reserved = Collections.unmodifiableSet(new TreeSet<>(reserved));
        large = Collections.unmodifiableSet(new TreeSet<>(large));
        pools = Collections.unmodifiableMap(new TreeMap<>(pools));
        requestedShards = Collections.unmodifiableMap(new LinkedHashMap<>(requestedShards));
    }

    /// Creates groups of which none is reserved, large or constrained.
    public DataGroups(
            SortedMap<Integer, DataGroup> byId,
            int initialCount,
            int lastId,
            int minFactor,
            Set<Integer> requestedFactors,
            Map<Integer, Boolean> acceptsReplicas,
            boolean rebalancing) {
        this(
                byId,
                initialCount,
                lastId,
                minFactor,
                requestedFactors,
                acceptsReplicas,
                rebalancing,
                Set.of(),
                Set.of(),
                GroupConstraints.NONE,
                Map.of(),
                Map.of());
    }

    /// Returns the groups of a cluster that has recorded no placement.
    public static DataGroups initial(int count) {
        return new DataGroupsMachine(() -> count).applied();
    }

    public @Nullable DataGroup find(int id) {
        return byId.get(id);
    }

    /// Returns the nodes that may be voters of a group; none if they are unknown.
    public List<Integer> hostsOf(int id) {
        DataGroup group = byId.get(id);
        return group == null ? List.of() : group.hosts();
    }

    /// Returns the ids of the active groups, which are all that hold data, in order.
    public List<Integer> ids() {
        return byId.values().stream().filter(DataGroup::isActive).map(DataGroup::id).toList();
    }

    /// Returns the active, unreserved groups with this replication factor, ordered by id.
    public List<DataGroup> withFactor(int factor) {
        return byId.values().stream()
                .filter(group -> group.isActive() && group.factor() == factor)
                .filter(group -> GroupKind.DATA.has(group.id()) && !reserved.contains(group.id()))
                .toList();
    }

    /// Returns the active registry or keys groups of a pool, ordered by id.
    public List<DataGroup> shards(NodePool pool) {
        return byId.values().stream()
                .filter(group -> group.isActive() && poolOf(group.id()).equals(pool))
                .toList();
    }

    public NodePool poolOf(int group) {
        return pools.getOrDefault(group, NodePool.GENERAL);
    }

    /// Like [#withFactor(int)], for one pool.
    public List<DataGroup> withFactor(int factor, NodePool pool) {
        return withFactor(factor).stream()
                .filter(group -> poolOf(group.id()).equals(pool))
                .toList();
    }

    /// Returns the pool whose groups take new data that belongs in `wanted`.
    public NodePool poolFor(int factor, NodePool wanted) {
        return pools.isEmpty()
                ? NodePool.GENERAL
                : wanted.resolve(pool -> !withFactor(factor, pool).isEmpty());
    }

    /// Returns the replication factor for a client's request: rounded up to 1, 3 or 5, and at least
    /// [#minFactor]. Without a minimum it is at least 3, which release 0.2.0 gave to every topic.
    ///
    /// @param requested 0 or less for the default; more than 5 gives 5
    public int effectiveFactor(int requested) {
        return effectiveQueueFactor(
                minFactor == 0 ? Math.max(DEFAULT_FACTOR, requested) : requested);
    }

    /// Like [#effectiveFactor], for a queue, which could have one replica in release 0.2.0 too.
    public int effectiveQueueFactor(int requested) {
        int wanted = requested <= 0 ? DEFAULT_FACTOR : requested;
        return Math.min(MAX_FACTOR, Math.max(minFactor, wanted) | 1);
    }

    /// Returns the fewest replicas that any group gets if there are enough nodes: 1, 3 or 5.
    public int minReplicas(FeatureGate gate) {
        return gate.isEnabled(Feature.MIN_FACTOR_FOR_ALL) ? minFactor | 1 : 1;
    }

    /// Returns the first assigned node if it has a replica, else the leader that the controller chose;
    /// -1 if there is none.
    public int preferredLeader(int id) {
        DataGroup group = byId.get(id);
        if (group == null) {
            return -1;
        }
        List<Integer> pin = constraints.pinOf(id);
        return !pin.isEmpty() && group.replicas().contains(pin.getFirst())
                ? pin.getFirst()
                : group.leader();
    }

    /// Whether every group is adopted, and none is being created or moved.
    public boolean isSettled() {
        return byId.values().stream().allMatch(group -> group.isAdopted() && !group.moving());
    }

    /// Chooses the groups for a new queue, or for new partitions of one topic: different leaders
    /// first, then the least loaded groups, then the least loaded nodes. Groups without a quorum are
    /// chosen only if there are no others.
    ///
    /// State machines call this while they apply a command, so its results are part of format
    /// level 5 and must not change.
    ///
    /// @param load returns the number of queues or partitions in a group
    /// @param seed breaks ties, such as the slot of the name
    /// @return `count` group ids, which may repeat; empty if no active group has this factor
    public List<Integer> choose(
            int factor, NodePool wanted, int count, IntToLongFunction load, int seed) {
        List<DataGroup> candidates = new ArrayList<>(withFactor(factor, poolFor(factor, wanted)));
        if (candidates.isEmpty()) {
            return List.of();
        }
        Predicate<DataGroup> isOffline = group -> group.isAdopted() && group.leader() < 0;
        if (!candidates.stream().allMatch(isOffline)) {
            candidates.removeIf(isOffline);
        }
        Collections.rotate(candidates, -Math.floorMod(seed, candidates.size()));
        Loads loads = new Loads();
        for (DataGroup group : candidates) {
            long forSize = large.contains(group.id()) ? LARGE_GROUP_LOAD : 0;
            loads.add(group, load.applyAsLong(group.id()) + forSize);
        }
        Map<Integer, Integer> chosenByLeader = new HashMap<>();
        Comparator<DataGroup> order =
                Comparator.<DataGroup>comparingInt(
                                group -> chosenByLeader.getOrDefault(group.leader(), 0))
                        .thenComparingLong(group -> loads.byGroup.getOrDefault(group.id(), 0L))
                        .thenComparingLong(group -> loads.byLeader.getOrDefault(group.leader(), 0L))
                        .thenComparingLong(loads::ofReplicas);
        List<Integer> chosen = new ArrayList<>();
        while (chosen.size() < count) {
            DataGroup best = Collections.min(candidates, order);
            chosen.add(best.id());
            chosenByLeader.merge(best.leader(), 1, Integer::sum);
            loads.add(best, 1);
        }
        return chosen;
    }

    private static final class Loads {
        final Map<Integer, Long> byGroup = new HashMap<>();
        final Map<Integer, Long> byLeader = new HashMap<>();
        final Map<Integer, Long> byNode = new HashMap<>();

        void add(DataGroup group, long load) {
            byGroup.merge(group.id(), load, Long::sum);
            byLeader.merge(group.leader(), load, Long::sum);
            group.replicas().forEach(node -> byNode.merge(node, load, Long::sum));
        }

        long ofReplicas(DataGroup group) {
            return group.replicas().stream().mapToLong(node -> byNode.getOrDefault(node, 0L)).sum();
        }
    }
}
