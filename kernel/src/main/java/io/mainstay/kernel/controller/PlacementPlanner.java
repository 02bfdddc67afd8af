package io.mainstay.kernel.controller;

import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.controller.ClusterModel.Group;
import io.mainstay.kernel.controller.ClusterModel.Host;
import io.mainstay.kernel.controller.PlanInput.Hosting;
import io.mainstay.kernel.controller.PlanInput.Liveness;
import io.mainstay.kernel.controller.PlanInput.Load;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodePool;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Computes the next changes of the intended placement. A pure function of its [PlanInput].
///
/// It plans the whole way to the final placement, so that no replica moves twice, and returns as
/// much of that plan as the limit on concurrent moves allows. In order of priority:
/// 1. Redirect moves whose target is down, low on disk or fenced.
/// 2. Repair: give each group its number of replicas, on nodes that are alive and should host them.
///    Then meet the nodes' roles and the constraints of its data.
/// 3. Spread over zones, then by count, see [ReplicaBalancer].
/// 4. Add groups, and mark the large ones.
/// 5. Even out disk use and then load, among the nodes without a move.
/// 6. Spread the leaders, see [LeaderPlanner].
final class PlacementPlanner {
    /// For the default factor, once the cluster has more nodes than replicas.
    private static final int GROUPS_PER_NODE = 4;

    private static final int ON_DEMAND_GROUPS_PER_NODE = 2;
    static final int MIN_ON_DEMAND_GROUPS = 4;
    private static final int MAX_NEW_GROUPS = 64;

    /// Another group is added for each one of this size.
    private static final long FULL_GROUP_BYTES = 32L << 30;

    private static final long MIN_LARGE_GROUP_BYTES = 1L << 30;

    private final PlanInput input;
    private final ClusterModel model;
    private final List<DataGroupCommand> commands = new ArrayList<>();

    /// The groups whose planned replicas are part of the result.
    private final Set<Group> admitted = new HashSet<>();

    /// The number of replicas that each node is building.
    private final Map<Host, Integer> incoming = new HashMap<>();

    private int lastId;

    private PlacementPlanner(PlanInput input) {
        this.input = input;
        this.model = new ClusterModel(input);
        this.lastId = input.intent().lastId();
    }

    /// Returns the commands to apply in order; none if there is nothing to do now.
    static List<DataGroupCommand> plan(PlanInput input) {
        return new PlacementPlanner(input).plan();
    }

    /// Returns the replicas for a new group: the assigned nodes that can take one now, in order, then
    /// others up to the group's size. Empty if too few nodes can.
    static List<Integer> planReplicas(PlanInput input, int factor, List<Integer> assigned) {
        PlacementPlanner planner = new PlacementPlanner(input);
        int size = planner.newGroupSize(factor);
        Group group = planner.newGroup(factor, NodePool.GENERAL, true);
        planner.model.members(assigned).stream()
                .filter(host -> host.canTake(group))
                .limit(size)
                .forEach(group::add);
        if (group.replicas.isEmpty()) {
            return List.of();
        }
        planner.grow(group, size);
        return group.replicas.size() < size
                ? List.of()
                : group.replicas.stream().map(Host::id).toList();
    }

    private List<DataGroupCommand> plan() {
        List<Group> repaired = new ArrayList<>();
        for (Group group : model.groups) {
            if (repair(group)) {
                repaired.add(group);
            }
        }
        ReplicaBalancer balancer = new ReplicaBalancer(model);
        if (input.balance()) {
            balancer.spreadOverZones();
            balancer.evenOutCounts();
        }
        boolean isComplete = admitMoves(repaired);
        model.nodePools.forEach(pool -> addGroups(pool, isComplete && input.isStable()));
        markLargeGroups();
        if (input.balance() && admitted.isEmpty() && isComplete) {
            admitted.addAll(balancer.evenOutUsage());
        }
        LeaderPlanner leaders = new LeaderPlanner(model);
        if (isComplete) {
            leaders.evenOut();
        }
        model.groups.forEach(this::emit);
        return commands;
    }

    /// Returns whether the group needs a move that the limit applies to.
    private boolean repair(Group group) {
        DataGroup intent = group.intent;
        if (!intent.isActive()) {
            if (group.isChanged()
                    || group.replicas.stream().anyMatch(host -> isBlocking(host, group))) {
                commands.add(new DataGroupCommand.CancelCreate(intent.id()));
            }
        } else if ((intent.moving() || group.replicas.isEmpty())
                && model.members(intent.hosts()).isEmpty()) {
            // Hash-routed names cannot go elsewhere, so an initial group stays, unavailable.
            if (intent.id() > input.intent().initialCount()) {
                commands.add(new DataGroupCommand.MarkLost(intent.id(), intent.version()));
            }
        } else if (intent.moving()) {
            redirect(group);
        } else if (group.hasQuorum()) {
            resize(group);
            evacuate(group);
            moveIntoNodePool(group);
            followPin(group);
            moveToListener(group);
            return group.isChanged();
        }
        return false;
    }

    private static boolean isBlocking(Host host, Group group) {
        return host.isDownOrDead() || host.hasFailed(group);
    }

    /// Replaces the wanted replicas that block a move, if possible with those that it would delete.
    private void redirect(Group group) {
        List<Host> sources = model.members(group.intent.outgoing());
        sources.sort(Comparator.comparing(host -> !host.isUp()));
        boolean isPinnedBack = !sources.isEmpty() && pinnedHosts(group).containsAll(sources);
        group.replicas.stream()
                .filter(host -> group.intent.catchingUp().contains(host.id()))
                .filter(
                        host ->
                                isBlocking(host, group)
                                        || (isPinnedBack && !group.pin.contains(host))
                                        || host.isFull()
                                        || host.node.hosting() == Hosting.FORBIDDEN)
                .toList()
                .forEach(group::remove);
        while (group.replicas.size() < group.intent.replicas().size() && !sources.isEmpty()) {
            group.add(sources.removeFirst());
        }
        for (Host host : List.copyOf(group.replicas)) {
            if (isBlocking(host, group)
                    && !sources.isEmpty()
                    && sources.getFirst().isUp()
                    && !sources.getFirst().hasFailed(group)) {
                group.move(host, sources.removeFirst());
            } else if (host.isAbandoned()
                    && !group.isNewOn(host)
                    && group.hasQuorum()
                    && model.bestTarget(group, host) instanceof Host target) {
                group.move(host, target);
            }
        }
        if (group.isChanged()) {
            if (group.replicas.size() == 2 && group.intent.hosts().size() == 1) {
                // Two voters are worse than one.
                model.members(group.intent.catchingUp()).stream()
                        .filter(group.replicas::contains)
                        .forEach(group::remove);
            }
            admitted.add(group);
        }
    }

    private void resize(Group group) {
        int size = Math.min(model.replicasFor(group.intent.factor()), input.maxVoters());
        while (group.replicas.size() > size) {
            group.remove(
                    Collections.max(
                            group.replicas,
                            Comparator.comparing((Host host) -> host.node.liveness())
                                    .thenComparing(host -> !host.wantsReplicas())
                                    .thenComparingInt(group::distanceOf)
                                    .thenComparingInt(host -> group.othersInZone(host.zone, host))
                                    // Without redundancy, one node for all groups fails less often
                                    // than two.
                                    .thenComparing(
                                            size == 1
                                                    ? Comparator.comparingInt(Host::id)
                                                    : ClusterModel.byCount(group.pool))));
        }
        grow(group, size);
    }

    /// Adds replicas up to an odd number: an even one tolerates no more failures.
    private void grow(Group group, int size) {
        int before = group.replicas.size();
        while (group.replicas.size() < size
                && model.bestTarget(group, null) instanceof Host target) {
            group.add(target);
        }
        if (group.replicas.size() > before && group.replicas.size() % 2 == 0) {
            group.remove(group.replicas.getLast());
        }
    }

    /// Replaces replicas that are down first, and one that is up only in a healthy group.
    private void evacuate(Group group) {
        for (Host host : List.copyOf(group.replicas)) {
            boolean isDead = host.node.liveness() == Liveness.DEAD;
            boolean isUnwanted =
                    !host.wantsReplicas()
                            && (!host.isUp()
                                    || (input.isStable()
                                            && group.replicas.stream().allMatch(Host::isUp)));
            if ((isDead || isUnwanted)
                    && model.bestTarget(group, host) instanceof Host target
                    && (isDead
                            || target.wantsReplicas()
                            || host.node.hosting() == Hosting.FORBIDDEN)) {
                group.move(host, target);
            }
        }
    }

    /// Replaces the replicas for which a node with a more suitable role is available.
    private void moveIntoNodePool(Group group) {
        if (!input.isStable() || !group.replicas.stream().allMatch(Host::isUp)) {
            return;
        }
        for (Host host :
                group.replicas.stream()
                        .sorted(Comparator.comparingInt(group::distanceOf).reversed())
                        .toList()) {
            if (group.distanceOf(host) > 0
                    && model.bestTarget(group, host) instanceof Host target
                    && target.wantsReplicas()
                    && group.distanceOf(target) < group.distanceOf(host)
                    && !group.isReserved()
                    && (group.mayMove(host, target)
                            || group.replicas.stream().filter(group::isServedBy).count() > 1)) {
                group.move(host, target);
            }
        }
    }

    /// Returns the assigned nodes that should have a replica now. A pin yields to a repair.
    private static List<Host> pinnedHosts(Group group) {
        return group.pin.stream()
                .filter(
                        host ->
                                host.wantsReplicas()
                                        && !host.isAbandoned()
                                        && !host.hasFailed(group))
                .limit(group.replicas.size())
                .toList();
    }

    private static void followPin(Group group) {
        List<Host> pinned = pinnedHosts(group);
        for (Host target : pinned) {
            if (target.canTake(group)) {
                group.replicas.stream()
                        .filter(host -> !pinned.contains(host))
                        .min(Comparator.comparing(Host::isUp))
                        .ifPresent(source -> group.move(source, target));
            }
        }
    }

    /// Moves one replica if the group's clients can reach none of its nodes.
    private void moveToListener(Group group) {
        if (!group.pin.isEmpty()
                || group.replicas.stream().anyMatch(group::isServedBy)
                || !group.isHealthy()) {
            return;
        }
        Host source = Collections.max(group.replicas, ClusterModel.byCount(group.pool));
        model.hosts.stream()
                .filter(
                        host ->
                                host.wantsReplicas()
                                        && host.canTake(group)
                                        && group.isServedBy(host))
                .min(
                        Comparator.comparingInt(group::distanceOf)
                                .thenComparingInt(host -> group.othersInZone(host.zone, source))
                                .thenComparing(ClusterModel.byCount(group.pool)))
                .ifPresent(target -> group.move(source, target));
    }

    /// A group is large if it is full, or well above the mean size. It stays so down to 3/4 of that.
    private void markLargeGroups() {
        double mean =
                model.groups.stream()
                        .filter(group -> !group.isReserved())
                        .mapToLong(group -> group.load.bytes())
                        .average()
                        .orElse(0);
        double limit = Math.min(FULL_GROUP_BYTES, 2 * mean + MIN_LARGE_GROUP_BYTES);
        for (Group group : model.groups) {
            boolean wasLarge = input.intent().large().contains(group.intent.id());
            boolean isLarge = group.load.bytes() >= (wasLarge ? 0.75 * limit : limit);
            if (isLarge != wasLarge) {
                commands.add(new DataGroupCommand.SetLarge(group.intent.id(), isLarge));
            }
        }
    }

    /// Admits the planned moves up to the limit, and discards the others.
    ///
    /// @return whether all were admitted
    private boolean admitMoves(List<Group> repaired) {
        for (Group group : model.groups) {
            if (group.intent.moving() && group.intent.isActive() && group.hasQuorum()) {
                model.members(group.intent.catchingUp()).stream()
                        .filter(host -> !host.node.stalledGroups().contains(group.intent.id()))
                        .forEach(host -> incoming.merge(host, 1, Integer::sum));
            }
        }
        repaired.forEach(this::admit);
        boolean isComplete = true;
        for (Group group : model.groups) {
            if (group.isChanged() && !admit(group)) {
                isComplete &= !group.hasQuorum();
                group.reset();
            }
        }
        return isComplete;
    }

    private boolean admit(Group group) {
        if (admitted.contains(group)) {
            return true;
        }
        if (group.intent.moving() || !group.isChanged() || !group.hasQuorum()) {
            return false;
        }
        List<Host> targets = group.replicas.stream().filter(group::isNewOn).toList();
        // The second and third node of a cluster copy all groups from the moment they join.
        boolean isForming = group.intent.replicas().size() == 1 && group.replicas.size() > 1;
        if (!isForming
                && targets.stream()
                        .anyMatch(
                                host ->
                                        incoming.getOrDefault(host, 0)
                                                >= input.maxMovesPerNode())) {
            return false;
        }
        targets.forEach(host -> incoming.merge(host, 1, Integer::sum));
        return admitted.add(group);
    }

    /// @param forGrowth whether to add groups of a factor that has some already
    private void addGroups(NodePool pool, boolean forGrowth) {
        // A new pool waits for all its nodes to join.
        boolean mayStart =
                pool.equals(NodePool.GENERAL)
                        || (input.isStable() && model.wantedNodePools.contains(pool));

        int available =
                (int)
                        model.hosts.stream()
                                .filter(
                                        host ->
                                                host.wantsReplicas()
                                                        && host.isUp()
                                                        && host.node.roles().isIn(pool)
                                                        && host.node.freeBytes() >= 0)
                                .count();
        for (int factor : List.of(1, DataGroups.MAX_FACTOR, DataGroups.DEFAULT_FACTOR)) {
            long existing =
                    input.intent().byId().values().stream()
                            .filter(
                                    group ->
                                            group.factor() == factor
                                                    && group.state() != DataGroup.State.LOST)
                            .filter(group -> !input.intent().reserved().contains(group.id()))
                            .filter(group -> input.intent().poolOf(group.id()).equals(pool))
                            .count();
            int size = newGroupSize(factor);
            if (existing == 0 ? mayStart : forGrowth) {
                long missing =
                        Math.min(MAX_NEW_GROUPS, wantedGroups(pool, factor, available) - existing);
                while (missing > 0 && addGroup(pool, factor, size)) {
                    missing--;
                }
            }
        }
    }

    private int newGroupSize(int factor) {
        int hosting = (int) model.hosts.stream().filter(Host::wantsReplicas).count();
        return Math.min(
                model.replicasFor(factor),
                Math.min(input.maxVoters(), VoterPlan.voterCount(hosting)));
    }

    private long wantedGroups(NodePool pool, int factor, int nodes) {
        if (pool.groupKind() != GroupKind.DATA) {
            return factor == DataGroups.DEFAULT_FACTOR
                    ? input.intent().requestedShards().getOrDefault(pool, 0)
                    : 0;
        }
        long full =
                model.groups.stream()
                        .filter(group -> group.intent.factor() == factor && !group.isReserved())
                        .filter(group -> group.nodePool.equals(pool))
                        .filter(group -> group.load.bytes() >= FULL_GROUP_BYTES)
                        .count();
        return groupsForNodes(pool, factor, nodes)
                + Math.min(full, (long) DataGroups.MAX_GROUPS_PER_NODE * nodes);
    }

    private int groupsForNodes(NodePool pool, int factor, int nodes) {
        int onDemand = Math.max(MIN_ON_DEMAND_GROUPS, ON_DEMAND_GROUPS_PER_NODE * nodes);
        if (factor == DataGroups.DEFAULT_FACTOR) {
            return Math.max(
                    pool.equals(NodePool.GENERAL) ? input.intent().initialCount() : onDemand,
                    nodes > factor ? GROUPS_PER_NODE * nodes : 0);
        }
        return input.intent().requestedFactors().contains(factor) ? onDemand : 0;
    }

    private Group newGroup(int factor, NodePool pool, boolean isReserved) {
        return model.add(
                DataGroup.settled(pool.groupKind().id(1) + lastId, factor, List.of(), -1),
                pool,
                isReserved,
                Load.NONE);
    }

    private boolean addGroup(NodePool pool, int factor, int size) {
        Group group = newGroup(factor, pool, false);
        grow(group, size);
        if (group.replicas.size() < size || !GroupKind.DATA.has(lastId + 1)) {
            group.reset();
            model.groups.removeLast();
            return false;
        }
        lastId++;
        return admitted.add(group);
    }

    private void emit(Group group) {
        DataGroup intent = group.intent;
        if (!intent.isAdopted()) {
            var create =
                    new DataGroupCommand.Create(
                            intent.id(), intent.factor(), group.nodeIds(), group.leader);
            commands.add(
                    group.nodePool.equals(NodePool.GENERAL)
                            ? create
                            : new DataGroupCommand.CreateInPool(group.nodePool, create));
        } else if (admitted.contains(group) || group.leader != intent.leader()) {
            commands.add(
                    new DataGroupCommand.Assign(
                            intent.id(),
                            intent.version(),
                            admitted.contains(group) ? group.nodeIds() : intent.replicas(),
                            group.leader));
        }
    }
}
