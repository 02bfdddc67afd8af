package io.mainstay.server.node;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.recovery.ForceNewCluster.GroupSummary;
import io.mainstay.kernel.recovery.ForceNewCluster.Inventory;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Decides from which surviving data directory a recovery takes each raft group.
///
/// @param survivors not empty. The recovered node takes the place of the first
public record RecoveryPlan(List<Survivor> survivors) {

    /// The data directory of a stopped node.
    ///
    /// @param others the addresses of the other nodes that it knew, by node id
    /// @param names the names of all nodes that it knew, by node id
    public record Survivor(
            Path directory,
            Map<Integer, String> others,
            Map<Integer, String> names,
            Inventory inventory,
            JournalStats journal) {
        /// Returns the total length of its logs.
        public long entries() {
            return inventory.logs().values().stream().mapToLong(GroupSummary::end).sum();
        }

        /// Returns the time of its latest entry, by that leader's clock.
        public Instant lastEntryTime() {
            return Instant.ofEpochMilli(
                    inventory.logs().values().stream()
                            .mapToLong(GroupSummary::timeMs)
                            .max()
                            .orElse(0));
        }

        boolean has(int group) {
            return inventory.logs().containsKey(group);
        }
    }

    /// Returns the survivor with the most up-to-date log of a group.
    public Optional<Survivor> sourceOf(int group) {
        return survivors.stream()
                .filter(each -> each.has(group))
                .max(
                        Comparator.comparing(
                                each -> Objects.requireNonNull(each.inventory.logs().get(group)),
                                GroupSummary.UP_TO_DATE));
    }

    public DataGroups dataGroups() {
        return sourceOf(GroupKind.META.id(1)).orElse(survivors.getFirst()).inventory.dataGroups();
    }

    /// Returns the groups that are taken from a survivor.
    public Set<Integer> groupsFrom(Survivor survivor) {
        Set<Integer> active = Set.copyOf(dataGroups().ids());
        return survivor.inventory.logs().keySet().stream()
                .filter(id -> !GroupKind.isPlacedGroup(id) || active.contains(id))
                .filter(id -> sourceOf(id).orElseThrow().equals(survivor))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns the data groups of which no voter has survived. Any replica of them was still
    /// catching up, or had stopped to follow its group.
    public List<DataGroup> lostGroups() {
        return dataGroups().byId().values().stream()
                .filter(DataGroup::isActive)
                .filter(group -> survivors.stream().noneMatch(each -> hasVoter(each, group)))
                .toList();
    }

    private static boolean hasVoter(Survivor survivor, DataGroup group) {
        NodeIdentity identity = survivor.inventory.identity();
        // The placement in `meta` is outdated on a node that has just been restored.
        return survivor.has(group.id())
                && (!group.isAdopted()
                        || survivor.others.isEmpty()
                        || group.hosts().contains(identity.nodeId()));
    }
}
