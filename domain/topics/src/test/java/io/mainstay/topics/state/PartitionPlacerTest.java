package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupConstraints;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.command.TopicMetadataCommand.AssignedChange;
import io.mainstay.topics.command.TopicMetadataCommand.PartitionName;
import io.mainstay.topics.command.TopicMetadataCommand.Pin;
import io.mainstay.topics.command.TopicMetadataCommand.Reassign;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

class PartitionPlacerTest {
    /// Groups 1 to 6 have the factor 3, two for each leader. Group 7 has the factor 1.
    private static DataGroups placement() {
        TreeMap<Integer, DataGroup> groups = new TreeMap<>();
        for (int id = 1; id <= 6; id++) {
            groups.put(id, DataGroup.settled(id, 3, List.of(1, 2, 3), 1 + id % 3));
        }
        groups.put(7, DataGroup.settled(7, 1, List.of(1), 1));
        return new DataGroups(groups, 3, 7, 1, Set.of(), Map.of(), false);
    }

    private final TopicsMachine machine =
            new TopicsMachine(() -> new SlotMap(3), PartitionPlacerTest::placement);

    private Result<TopicView> apply(TopicChange change) {
        return apply(new TopicMetadataCommand.Change(new UUID(1, change.hashCode()), change));
    }

    private Result<TopicView> apply(TopicMetadataCommand command) {
        return machine.apply(
                        0,
                        0,
                        machine.decode(
                                TopicMetadataCommand.CODEC.levelOf(command),
                                TopicMetadataCommand.CODEC.encode(command)))
                .reply();
    }

    private List<Integer> groupsAfter(TopicChange change) {
        return ((Result.Applied<TopicView>) apply(change)).value().raftGroups();
    }

    @Test
    void newPartitionsGoToAddedGroupsThatAreEmpty() {
        assertThat(groupsAfter(new TopicChange.Create("old", 3, Map.of()))).containsOnly(1, 2, 3);
        assertThat(groupsAfter(new TopicChange.Create("new", 3, Map.of(), 3)))
                .containsOnly(4, 5, 6);
    }

    @Test
    void addedPartitionsGetOtherLeaders() {
        apply(new TopicChange.Create("other", 2, Map.of(), 3));
        apply(new TopicChange.Create("t", 1, Map.of(), 3));
        apply(new TopicChange.Grow("t", 2));
        assertThat(groupsAfter(new TopicChange.Grow("t", 3)))
                .extracting(group -> group % 3)
                .containsOnly(0, 1, 2);
    }

    @Test
    void addedPartitionsKeepTheFactor() {
        apply(new TopicChange.Create("t", 1, Map.of(), 1));
        assertThat(groupsAfter(new TopicChange.Grow("t", 2))).containsExactly(7, 7);
    }

    @Test
    void factorWithoutGroupsCreatesNoTopic() {
        assertThat(apply(new TopicChange.Create("t", 1, Map.of(), 5)))
                .isInstanceOf(Result.Rejected.class);
        machine.publish(0);
        assertThat(machine.view().all()).isEmpty();
    }

    @Test
    void partitionsThatAViewDoesNotKnowYetAreNotDeleted() {
        apply(new TopicChange.Create("t", 1, Map.of(), 3));
        machine.publish(0);
        long added = machine.view().topic("t").partitionId(1);
        assertThat(machine.view().isDeleted(added)).isFalse();
        apply(new TopicChange.Delete("t"));
        machine.publish(0);
        assertThat(machine.view().isDeleted(added)).isTrue();
    }

    @Test
    void pinSurvivesASnapshotAndChangesOnlyWithAllItsPartitions() {
        Pin pin = new Pin(4, List.of(3, 1, 2));
        Pin other = new Pin(4, List.of(1, 2, 3));
        UUID id = new UUID(1, 1);
        apply(
                new AssignedChange(
                        id, new TopicChange.Create("t", 2, Map.of(), 3), List.of(pin, pin)));
        machine.snapshot(bytes -> machine.restore(machine.writtenVersion(), bytes));
        List<PartitionName> both = List.of(new PartitionName("t", 0), new PartitionName("t", 1));
        assertThat(
                        List.of(
                                apply(
                                        new AssignedChange(
                                                id, new TopicChange.Grow("t", 3), List.of(other))),
                                apply(
                                        new AssignedChange(
                                                id,
                                                new TopicChange.Grow("t", 3),
                                                List.of(pin, pin))),
                                apply(new Reassign(other, both.subList(0, 1)))))
                .hasOnlyElementsOfType(Result.Rejected.class);
        assertThat(machine.constraints().pinOf(4)).isEqualTo(pin.nodes());
        apply(new Reassign(other, both));
        assertThat(machine.constraints().pinOf(4)).isEqualTo(other.nodes());
        apply(new TopicChange.Delete("t"));
        assertThat(machine.constraints()).isEqualTo(GroupConstraints.NONE);
    }
}
