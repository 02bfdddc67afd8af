package io.mainstay.topics.state;

import io.mainstay.common.QualifiedName;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.topics.api.TopicView;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Chooses the raft groups of new partitions. [TopicsMachine] calls it while it applies a command,
/// so its results must never change.
final class PartitionPlacer {
    /// Outweighs any number of partitions of other topics.
    private static final long SAME_LEADER_WEIGHT = 1L << 24;

    private PartitionPlacer() {}

    /// Uses consecutive slots, which spreads a topic over the raft groups that the cluster was
    /// bootstrapped with.
    ///
    /// @param before the raft groups of the existing partitions, which start the result
    static List<Integer> bySlot(SlotMap slots, String topic, List<Integer> before, int partitions) {
        List<Integer> groups = new ArrayList<>(before);
        int first = slotOf(topic);
        for (int i = before.size(); i < partitions; i++) {
            groups.add(slots.groupOfSlot((first + i) % SlotMap.SLOTS));
        }
        return List.copyOf(groups);
    }

    /// Prefers leaders that lead few partitions of this topic, then raft groups with few partitions.
    ///
    /// @return fewer than `partitions` groups if none has the factor
    static List<Integer> byLoad(
            DataGroups placement,
            Collection<TopicView> topics,
            int factor,
            String topic,
            List<Integer> before,
            int partitions) {
        Map<Integer, Long> byGroup = new HashMap<>();
        for (TopicView each : topics) {
            // The internal topics hold little, and are only in the initial raft groups.
            if (!each.name().startsWith("__")) {
                each.raftGroups().forEach(group -> byGroup.merge(group, 1L, Long::sum));
            }
        }
        Map<Integer, Long> byLeader = new HashMap<>();
        before.forEach(
                group -> byLeader.merge(leaderOf(placement, group), SAME_LEADER_WEIGHT, Long::sum));
        List<Integer> groups = new ArrayList<>(before);
        groups.addAll(
                placement.choose(
                        factor,
                        new NodePool(NodeRole.TOPICS, QualifiedName.namespaceOf(topic)),
                        partitions - before.size(),
                        group ->
                                byGroup.getOrDefault(group, 0L)
                                        + byLeader.getOrDefault(leaderOf(placement, group), 0L),
                        slotOf(topic)));
        return List.copyOf(groups);
    }

    private static int leaderOf(DataGroups placement, int id) {
        DataGroup group = placement.find(id);
        return group == null ? -1 : group.leader();
    }

    private static int slotOf(String topic) {
        return SlotMap.slotOf("topics", topic);
    }
}
