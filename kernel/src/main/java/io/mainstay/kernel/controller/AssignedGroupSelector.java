package io.mainstay.kernel.controller;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Selects the data group for a replica assignment. A pure function of its input.
///
/// In order of preference: a reserved group with the same assignment, an empty reserved group, a
/// new reserved group, and any other group that is on those nodes already.
///
/// @param nodes the assignment, with the preferred leader first
record AssignedGroupSelector(PlanInput input, int factor, List<Integer> nodes) {
    sealed interface Selection {}

    record Existing(int group) implements Selection {}

    /// @param replicas with the leader first
    record New(List<Integer> replicas) implements Selection {}

    record LimitReached(int limit) implements Selection {}

    record TooFewNodes() implements Selection {}

    /// @param taken the groups that other assignments are about to pin, including unrecorded ones
    Selection select(Set<Integer> taken) {
        DataGroups intent = input.intent();
        List<DataGroup> usable =
                intent.byId().values().stream()
                        .filter(
                                group ->
                                        group.isActive()
                                                && GroupKind.DATA.has(group.id())
                                                && group.factor() == factor
                                                && group.leader() >= 0)
                        .filter(
                                group ->
                                        pinOf(group).equals(nodes)
                                                || (pinOf(group).isEmpty()
                                                        && !taken.contains(group.id())))
                        .sorted(
                                Comparator.comparing((DataGroup group) -> pinOf(group).isEmpty())
                                        .thenComparing(group -> !isInPlace(group))
                                        .thenComparing(group -> group.leader() != nodes.getFirst()))
                        .toList();
        List<Integer> replicas = PlacementPlanner.planReplicas(input, factor, nodes);
        for (DataGroup group : usable) {
            if (intent.reserved().contains(group.id())
                    && (isInPlace(group)
                            || !pinOf(group).isEmpty()
                            || (!replicas.isEmpty() && areUp(group.hosts())))) {
                return new Existing(group.id());
            }
        }
        int limit = DataGroups.MAX_GROUPS_PER_NODE * input.nodes().size();
        long unrecorded = taken.stream().filter(id -> id > intent.lastId()).count();
        long reserved =
                intent.byId().values().stream()
                        .filter(
                                group ->
                                        intent.reserved().contains(group.id())
                                                && group.state() != DataGroup.State.LOST)
                        .count();
        boolean isAtLimit = reserved + unrecorded >= limit;
        if (!isAtLimit && !replicas.isEmpty()) {
            return new New(replicas);
        }
        for (DataGroup group : usable) {
            if (isInPlace(group)) {
                return new Existing(group.id());
            }
        }
        return isAtLimit ? new LimitReached(limit) : new TooFewNodes();
    }

    private List<Integer> pinOf(DataGroup group) {
        return input.intent().constraints().pinOf(group.id());
    }

    private boolean isInPlace(DataGroup group) {
        return group.replicas().containsAll(nodes);
    }

    private boolean areUp(List<Integer> ids) {
        return input.nodes().stream()
                        .filter(
                                node ->
                                        ids.contains(node.id())
                                                && node.liveness() == PlanInput.Liveness.UP)
                        .count()
                == ids.size();
    }
}
