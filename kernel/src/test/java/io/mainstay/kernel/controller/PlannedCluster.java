package io.mainstay.kernel.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.controller.PlanInput.Hosting;
import io.mainstay.kernel.controller.PlanInput.Liveness;
import io.mainstay.kernel.controller.PlanInput.Load;
import io.mainstay.kernel.controller.PlanInput.Node;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.GroupConstraints;
import io.mainstay.kernel.placement.NodeRoles;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/// A cluster without raft groups: applies the planner's commands to the real state machine, and
/// completes the moves in a random order.
final class PlannedCluster {
    static final int MAX_MOVES = 4;

    final SortedMap<Integer, Node> nodes = new TreeMap<>();
    final Map<Integer, Load> loads = new HashMap<>();
    boolean balance = true;
    int formatLevel = FormatLevel.V0_5;
    GroupConstraints constraints = GroupConstraints.NONE;

    /// The replicas that were copied, and their bytes.
    int copied;

    long copiedBytes;

    private final DataGroupsMachine machine;
    private final Random random;

    /// Starts with all groups on node 1.
    PlannedCluster(int groups, long seed) {
        machine = new DataGroupsMachine(() -> groups);
        random = new Random(seed);
        machine.setConstraints(() -> constraints);
        IntStream.rangeClosed(1, groups)
                .forEach(id -> apply(new DataGroupCommand.Adopt(id, 0, List.of(1), 1)));
    }

    static Node node(int id, String zone) {
        return new Node(id, zone, Liveness.UP, Hosting.ALLOWED, Long.MAX_VALUE, false, Set.of());
    }

    PlannedCluster growTo(int size, int zones) {
        IntStream.rangeClosed(1, size)
                .forEach(id -> nodes.putIfAbsent(id, node(id, "zone " + id % zones)));
        return this;
    }

    void set(int id, Liveness liveness, Hosting hosting) {
        nodes.put(
                id,
                new Node(
                        id,
                        nodes.get(id).zone(),
                        liveness,
                        hosting,
                        Long.MAX_VALUE,
                        false,
                        Set.of()));
    }

    /// @param roles separated by spaces
    void set(int id, Liveness liveness, String roles, String namespace) {
        nodes.put(
                id,
                new Node(
                        id,
                        "zone " + id % 3,
                        liveness,
                        Hosting.ALLOWED,
                        Long.MAX_VALUE,
                        false,
                        Set.of(),
                        Set.of(),
                        Set.of(),
                        Set.of(),
                        NodeRoles.of(List.of(roles.split(" ", -1)), namespace)));
    }

    DataGroups intent() {
        return machine.applied();
    }

    Collection<DataGroup> groups() {
        return intent().byId().values();
    }

    List<DataGroup> on(int node) {
        return groups().stream().filter(group -> group.replicas().contains(node)).toList();
    }

    long usage(int node, ToLongFunction<Load> measure) {
        return on(node).stream()
                .map(group -> loads.getOrDefault(group.id(), Load.NONE))
                .mapToLong(measure)
                .sum();
    }

    void apply(DataGroupCommand command) {
        assertThat(machine.apply(0, 0, command).reply()).as("%s", command).isTrue();
    }

    List<DataGroupCommand> plan() {
        return PlacementPlanner.plan(input());
    }

    PlanInput input() {
        return new PlanInput(
                intent(),
                List.copyOf(nodes.values()),
                loads,
                intent().minReplicas(() -> formatLevel),
                VoterPlan.voterCount(nodes.size()),
                MAX_MOVES,
                balance,
                true);
    }

    /// Plans once, and completes about half of the moves whose new replicas are up.
    ///
    /// @return whether there was anything to do
    boolean step() {
        List<DataGroupCommand> commands = plan();
        commands.forEach(this::apply);
        List<DataGroup> moving =
                groups().stream()
                        .filter(
                                group ->
                                        group.moving()
                                                && group.catchingUp().stream()
                                                        .allMatch(
                                                                id ->
                                                                        nodes.containsKey(id)
                                                                                && nodes.get(id)
                                                                                                .liveness()
                                                                                        == Liveness
                                                                                                .UP))
                        .toList();
        for (DataGroup group : moving) {
            if (random.nextBoolean()) {
                copied += group.isActive() ? group.catchingUp().size() : 0;
                copiedBytes +=
                        group.catchingUp().size()
                                * loads.getOrDefault(group.id(), Load.NONE).bytes();
                apply(new DataGroupCommand.CompleteMove(group.id(), group.version()));
            }
        }
        return !commands.isEmpty() || !moving.isEmpty();
    }

    /// Steps until nothing is left to do, and counts the copies from zero.
    PlannedCluster converge() {
        copied = 0;
        copiedBytes = 0;
        for (int rounds = 0; step(); rounds++) {
            assertThat(rounds).as(() -> "still planning " + plan()).isLessThan(1_000);
        }
        return this;
    }
}
