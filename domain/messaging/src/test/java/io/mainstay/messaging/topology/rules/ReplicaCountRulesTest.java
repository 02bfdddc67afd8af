package io.mainstay.messaging.topology.rules;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChange;
import io.mainstay.messaging.topology.state.TopologyMachine;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Objects;

class ReplicaCountRulesTest {

    private final TopologyMachine machine = new TopologyMachine(() -> new SlotMap(1));
    private long offset;

    private void apply(TopologyChange change) {
        machine.apply(++offset, 0, new ApplyChange(1, change));
        machine.publish(offset);
    }

    private VhostView vhost() {
        return Objects.requireNonNull(machine.view().vhost(VHOST));
    }

    private static DeclareQueue queue(Map<String, Object> arguments) {
        return new DeclareQueue(VHOST, "orders", true, false, "", new FieldTable(arguments));
    }

    private boolean isSingleReplica(Map<String, Object> arguments) {
        return ReplicaCountRules.requestedFactor(queue(arguments), vhost()) == 1;
    }

    @Test
    void argumentsSetTheReplicaCount() {
        assertThat(isSingleReplica(Map.of())).isFalse();
        assertThat(isSingleReplica(Map.of("x-copies", 1))).isTrue();
        assertThat(isSingleReplica(Map.of("x-copies", 3))).isFalse();
        assertThat(
                        isSingleReplica(
                                Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 1)))
                .isTrue();
        assertThat(isSingleReplica(Map.of("x-queue-type", "stream", "x-initial-cluster-size", 1L)))
                .isTrue();
        DeclareQueue transientOne =
                new DeclareQueue(
                        VHOST, "orders", false, false, "", new FieldTable(Map.of("x-copies", 1)));
        assertThat(ReplicaCountRules.requestedFactor(transientOne, vhost()) == 1).isFalse();
    }

    @Test
    void policySetsTheReplicaCountWithoutArguments() {
        FieldTable definition =
                new FieldTable(Map.of("copies", 1, "queue-leader-locator", "balanced"));
        apply(new PutPolicy(VHOST, "fast", "^ord", "queues", 0, definition, false));
        assertThat(isSingleReplica(Map.of())).isTrue();
        assertThat(isSingleReplica(Map.of("x-copies", 3))).isFalse();
        assertThat(ReplicaCountRules.isClientLocal(queue(Map.of()), vhost(), 1)).isFalse();
        assertThat(
                        ReplicaCountRules.isClientLocal(
                                queue(Map.of("x-queue-leader-locator", "client-local")),
                                vhost(),
                                1))
                .isTrue();
    }

    @Test
    void replicasArgumentSetsTheReplicaCount() {
        DeclareQueue request =
                ReplicasArgumentAlias.normalize(queue(Map.of("x-replicas", 1)), vhost());

        assertThat(ReplicaCountRules.requestedFactor(request, vhost()) == 1).isTrue();
    }

    @Test
    void queueWhoseReplicasArgumentWasStoredAsUnknownCanBeRedeclared() {
        DeclareQueue original = queue(Map.of("x-replicas", 1));
        apply(original);
        QueueView existing = Objects.requireNonNull(vhost().queue("orders"));

        assertThat(
                        EquivalenceRules.compare(
                                existing, ReplicasArgumentAlias.normalize(original, vhost())))
                .isNull();
        DeclareQueue changed =
                ReplicasArgumentAlias.normalize(queue(Map.of("x-replicas", 3)), vhost());
        assertThat(EquivalenceRules.compare(existing, changed)).isNotNull();
    }

    @Test
    void masterLocatorIsAnAliasOfTheLeaderLocator() {
        assertThat(
                        ReplicaCountRules.isClientLocal(
                                queue(Map.of("x-queue-master-locator", "client-local")),
                                vhost(),
                                3))
                .isTrue();
        apply(
                new PutPolicy(
                        VHOST,
                        "spread",
                        "^ord",
                        "queues",
                        0,
                        FieldTable.EMPTY.with("queue-master-locator", "min-masters"),
                        false));
        assertThat(ReplicaCountRules.isClientLocal(queue(Map.of()), vhost(), 1)).isFalse();
    }
}
