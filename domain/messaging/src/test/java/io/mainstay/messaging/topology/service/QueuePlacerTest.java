package io.mainstay.messaging.topology.service;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;
import static io.mainstay.messaging.topology.TopologyFixture.declare;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.TopologyFixture;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.messaging.topology.rules.ColocationArgument;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

class QueuePlacerTest {

    private final SortedMap<Integer, DataGroup> groups = new TreeMap<>();
    private final Set<Integer> leaderless = new HashSet<>();
    private int minFactor = 1;
    private int initialCount = 3;
    private TopologyFixture topology = new TopologyFixture(3, this::dataGroups);
    private final QueuePlacer placer =
            new QueuePlacer(
                    2,
                    this::dataGroups,
                    (factor, _) -> ensureGroups(factor),
                    group -> leaderless.contains(group) ? -1 : groups.get(group).leader());
    private int names;

    private DataGroups dataGroups() {
        return new DataGroups(
                groups, initialCount, groups.size(), minFactor, Set.of(), Map.of(), false);
    }

    private CompletableFuture<Integer> ensureGroups(int requested) {
        int factor = dataGroups().effectiveQueueFactor(requested);
        if (dataGroups().withFactor(factor).isEmpty()) {
            addGroups(factor);
        }
        return CompletableFuture.completedFuture(factor);
    }

    private void addGroups(int factor) {
        for (int node = 1; node <= 3; node++) {
            int id = groups.size() + 1;
            groups.put(id, DataGroup.settled(id, factor, List.of(node), node));
        }
    }

    private DataGroup place(String name, Map<String, Object> arguments) {
        assertThat(
                        topology.apply(
                                placer.prepare(
                                                declare(name, new FieldTable(arguments)),
                                                topology.vhost())
                                        .join()))
                .isInstanceOf(Result.Applied.class);
        return groups.get(topology.queue(name).group());
    }

    private List<Integer> place(int count, Map<String, Object> arguments) {
        return Stream.generate(() -> place("q" + names++, arguments).id())
                .limit(count)
                .sorted()
                .toList();
    }

    @Test
    void newQueuesFillAddedGroupsAndGapsAlsoAfterARestore() {
        assertThat(place(6, Map.of())).containsExactly(1, 1, 2, 2, 3, 3);
        addGroups(3);
        topology = topology.restored();
        assertThat(place(6, Map.of())).containsExactly(4, 4, 5, 5, 6, 6);
        QueueView deleted = topology.queue("q0");
        topology.assertApplied(new DeleteQueue(VHOST, "q0", deleted.id()));
        assertThat(place(1, Map.of())).containsExactly(deleted.group());
    }

    @Test
    void argumentsAreRoundedUpToAReplicationFactor() {
        Map.of(1L, 1, 2L, 3, 3L, 3, 4L, 5, 5L, 5, 1L << 32, 5)
                .forEach(
                        (requested, factor) -> {
                            assertThat(
                                            place("c" + requested, Map.of("x-copies", requested))
                                                    .factor())
                                    .isEqualTo(factor);
                            assertThat(
                                            place(
                                                            "q" + requested,
                                                            Map.of(
                                                                    "x-queue-type",
                                                                    "quorum",
                                                                    "x-quorum-initial-group-size",
                                                                    requested))
                                                    .factor())
                                    .isEqualTo(factor);
                            assertThat(
                                            place(
                                                            "s" + requested,
                                                            Map.of(
                                                                    "x-queue-type",
                                                                    "stream",
                                                                    "x-initial-cluster-size",
                                                                    requested))
                                                    .factor())
                                    .isEqualTo(factor);
                        });
    }

    @Test
    void minimumFactorAppliesOnlyToNewQueues() {
        Map<String, Object> one = Map.of("x-copies", 1);
        topology.apply(
                new TopologyCommand.DeclareSingleReplicaQueue(
                        2, declare("old", new FieldTable(one))));
        minFactor = 3;
        place("old", one);
        assertThat(topology.queue("old").group()).isEqualTo(GroupKind.SINGLE.id(2));
        assertThat(place("new", one).factor()).isEqualTo(3);
    }

    @Test
    void upgradedClusterStillGivesAQueueOneReplica() {
        minFactor = DataGroups.initial(3).minFactor();

        assertThat(place("one", Map.of("x-copies", 1)).factor()).isEqualTo(1);
        assertThat(place("default", Map.of()).factor()).isEqualTo(3);
    }

    @Test
    void singleReplicaQueuesOfANodeShareAGroupUnlessBalanced() {
        addGroups(1);
        addGroups(1);

        assertThat(place(4, Map.of("x-copies", 1))).containsOnly(2);
        assertThat(place(5, Map.of("x-copies", 1, "x-queue-leader-locator", "balanced")))
                .containsExactly(1, 3, 4, 5, 6);
    }

    @Test
    void singleReplicaIsClientLocalUnlessBalancedOrLeaderless() {
        assertThat(place(2, Map.of("x-copies", 1))).containsExactly(2, 2);
        assertThat(place(2, Map.of("x-copies", 1, "x-queue-leader-locator", "balanced")))
                .containsExactly(1, 3);
        leaderless.addAll(List.of(1, 2));
        assertThat(place(2, Map.of("x-copies", 1))).containsExactly(3, 3);
    }

    @Test
    void colocatedQueuesShareAGroupInAnyOrderOfDeclaration() {
        Map<String, Object> withInput = Map.of("x-colocate-with", "input");
        DataGroup group = place("early", withInput);
        topology = topology.restored();
        addGroups(3);
        assertThat(
                        List.of(
                                place("second", withInput),
                                place("input", Map.of()),
                                place("late", withInput),
                                place("late", withInput)))
                .containsOnly(group);
        assertThat(place("other", Map.of()))
                .isNotEqualTo(group)
                .isEqualTo(place("added", Map.of("x-colocate-with", "other")));
    }

    @Test
    void impossibleColocationIsRejected() {
        place("a", Map.of());
        place("b", Map.of("x-colocate-with", "between"));
        FieldTable withA = new FieldTable(Map.of("x-colocate-with", "a"));
        FieldTable otherFactor = new FieldTable(Map.of("x-colocate-with", "a", "x-copies", 1));
        for (var request :
                List.of(
                        declare("b", withA),
                        declare("between", withA),
                        declare("c", otherFactor))) {
            assertThat(topology.apply(placer.prepare(request, topology.vhost()).join()))
                    .isInstanceOf(Result.Rejected.class);
        }
        assertThat(ColocationArgument.validate(declare("c", withA))).isNull();
        assertThat(
                        ColocationArgument.validate(
                                declare("c", new FieldTable(Map.of("x-colocate-with", 1)))))
                .isNotNull();
    }

    @Test
    void clusterWithOneInitialGroupKeepsItsQueuesTogether() {
        initialCount = 1;
        assertThat(place(4, Map.of())).containsOnly(1);
    }

    @Test
    void jmsQueuesShareTheSchedulersGroupAndMayBeRedeclaredWithoutTheArgument() {
        Map<String, Object> jms = Map.of(QueueView.COLOCATE_WITH, QueueView.JMS_COLOCATION);
        int group = place("first", jms).id();
        addGroups(3);
        topology.assertApplied(ScheduledDelivery.declaration(VHOST));
        topology = topology.restored();
        assertThat(ScheduledDelivery.queue(topology.vhost()).group()).isEqualTo(group);
        assertThat(place(4, jms)).containsOnly(group);
        assertThat(place("first", Map.of()).id()).isEqualTo(group);
    }
}
