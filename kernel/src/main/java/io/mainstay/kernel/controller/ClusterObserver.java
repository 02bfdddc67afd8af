package io.mainstay.kernel.controller;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.controller.PlanInput.Hosting;
import io.mainstay.kernel.controller.PlanInput.Liveness;
import io.mainstay.kernel.controller.PlanInput.Load;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.placement.NodeRoles;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Tracks the downtime of nodes and the load of groups, and builds the [PlanInput] from them.
///
/// It runs on every node, so that a new leader of `meta` continues with the same knowledge. Confined
/// to the thread that ticks.
final class ClusterObserver {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Write rates are averaged over about ten minutes, so that a burst moves nothing.
    private static final int AVERAGED_SAMPLES = 120;

    /// A longer time between ticks is a pause of this node, not downtime of another.
    private static final long MAX_TICK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PlacementContext context;
    private final PlacementConfig config;
    private final FailedReplicaTracker failures;
    private final StalledCopyTracker copies = new StalledCopyTracker();
    private final Map<Integer, Long> downNanos = new HashMap<>();
    private final Set<Integer> seenUp = new HashSet<>();
    private Map<Integer, Load> loads = Map.of();
    private Map<Integer, Hosting> usable = Map.of();
    private List<NodeRoles> roles = List.of();
    private long usableSince;
    private long observedAt;
    private long sampledAt;

    ClusterObserver(PlacementContext context, PlacementConfig config) {
        this.context = context;
        this.config = config;
        this.failures = new FailedReplicaTracker(config.cancelAfter());
        this.observedAt = context.clock.nanoTime();
        this.usableSince = observedAt;
        this.sampledAt = observedAt - SAMPLE_NANOS;
    }

    void observe() {
        long now = context.clock.nanoTime();
        // An isolated node cannot tell whether the others are down.
        long elapsed =
                context.groups.meta().hasLiveLeader()
                        ? Math.min(now - observedAt, MAX_TICK_NANOS)
                        : 0;
        observedAt = now;
        failures.observe(context.intent(), context.probe::isFenced, now);
        copies.observe(context.intent(), context.probe, now);
        Set<Integer> members = context.probe.members().byNode().keySet();
        downNanos.keySet().retainAll(members);
        seenUp.retainAll(members);
        for (int node : members) {
            if (isUp(node)) {
                downNanos.remove(node);
                seenUp.add(node);
            } else {
                downNanos.merge(node, elapsed, Long::sum);
            }
        }
        Map<Integer, Hosting> nowUsable =
                context.probe.members().byNode().values().stream()
                        .collect(Collectors.toMap(ClusterMember::node, this::hosting));
        List<NodeRoles> nowRoles = context.roles();
        if (!areAllRegistered() || !nowUsable.equals(usable) || !nowRoles.equals(roles)) {
            roles = nowRoles;
            usable = nowUsable;
            usableSince = now;
        }
        if (now - sampledAt >= SAMPLE_NANOS && !context.isAlone()) {
            sampledAt = now;
            sampleLoads();
        }
    }

    private void sampleLoads() {
        Map<Integer, Load> sampled = new HashMap<>();
        for (int id : context.intent().ids()) {
            Load last = loads.getOrDefault(id, Load.NONE);
            GroupState state = context.probe.group(id);
            long rate = last.writeBytesPerSecond();
            sampled.put(
                    id,
                    state == null || state.leader() < 0
                            ? last
                            : new Load(
                                    state.bytes(),
                                    rate
                                            + (state.writeBytesPerSecond() - rate)
                                                    / AVERAGED_SAMPLES));
        }
        loads = sampled;
    }

    /// Whether no node has joined, left or begun to leave recently.
    boolean isMembershipStable() {
        return observedAt - usableSince >= config.balanceAfter().toNanos();
    }

    /// Whether every member is down, or has been seen and has reported if it may host replicas.
    boolean areAllRegistered() {
        return context.probe.members().byNode().keySet().stream()
                .allMatch(
                        node ->
                                (isRegistered(node) && seenUp.contains(node))
                                        || liveness(node).compareTo(Liveness.DOWN) >= 0);
    }

    private boolean isRegistered(int node) {
        return context.intent().acceptsReplicas().containsKey(node);
    }

    private boolean isUp(int node) {
        return node == context.self || context.probe.isUp(node);
    }

    PlanInput input(boolean balance, boolean isStable) {
        Collection<ClusterMember> members = context.probe.members().byNode().values();
        List<PlanInput.Node> nodes =
                members.size() < 2
                        ? List.of(
                                new PlanInput.Node(
                                        context.self,
                                        "",
                                        Liveness.UP,
                                        Hosting.ALLOWED,
                                        Long.MAX_VALUE,
                                        false,
                                        Set.of()))
                        : members.stream().map(this::describe).toList();
        return new PlanInput(
                context.intent(),
                nodes,
                loads,
                context.intent().minReplicas(context.probe.features()),
                VoterPlan.voterCount(members),
                config.maxMovesPerNode(),
                balance,
                isStable);
    }

    private PlanInput.Node describe(ClusterMember member) {
        int node = member.node();
        return new PlanInput.Node(
                node,
                member.zone(),
                liveness(node),
                hosting(member),
                isRegistered(node) ? context.probe.freeBytes(node) : -1,
                member.isDrained(),
                member.preferredLeaderGroups(),
                failures.failedGroups(node),
                member.listeners().keySet(),
                copies.stalledGroups(node),
                member.roles());
    }

    Set<Integer> deadNodes() {
        return downNanos.keySet().stream()
                .filter(node -> liveness(node) == Liveness.DEAD)
                .collect(Collectors.toSet());
    }

    private Liveness liveness(int node) {
        if (isUp(node)) {
            return Liveness.UP;
        }
        long down = downNanos.getOrDefault(node, 0L);
        if (!config.rebuildAfter().isZero() && down >= config.rebuildAfter().toNanos()) {
            return Liveness.DEAD;
        }
        return down >= config.cancelAfter().toNanos() ? Liveness.DOWN : Liveness.SUSPECT;
    }

    private Hosting hosting(ClusterMember member) {
        if (member.isLeaving()
                || !context.intent().acceptsReplicas().getOrDefault(member.node(), true)) {
            return Hosting.FORBIDDEN;
        }
        return switch (member.replicaPreference()) {
            case WANTED -> Hosting.PREFERRED;
            case AS_USUAL -> Hosting.ALLOWED;
            case ELSEWHERE -> Hosting.AVOIDED;
        };
    }
}
