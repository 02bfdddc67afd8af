package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.command.TopicMetadataCommandCodec;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Runs held records and queue locks under crashes, network partitions, leader changes, replica
/// moves, clock skew and rejected writes.
///
/// - An acknowledged message is appended exactly once, unless it is recalled or rolled back.
/// - A half message is appended only after a commit, and takes only one decision.
/// - No timer fires early, and each sender's plain messages keep their order.
/// - Checks reach a producer on any node, so nothing stays held.
/// - No queue has two orderly consumers.
class HeldSimulationTest {
    private Clients last;
    private int checks;
    private int released;
    private int remoteHolds;
    private int handovers;

    @Test
    void invariantsHoldUnderEveryFault() {
        run("invariantsHoldUnderEveryFault", 3, () -> FaultMix.withGoodClocks(10_000, 100));
    }

    @Test
    void invariantsHoldWhileLeadersChange() {
        run("invariantsHoldWhileLeadersChange", 3, () -> FaultMix.onlyNewLeaders(5_000, 100));
    }

    @Test
    void invariantsHoldWhileReplicasMove() {
        run(
                "invariantsHoldWhileReplicasMove",
                4,
                () -> {
                    FaultMix mix = FaultMix.withGoodClocks(10_000, 100);
                    mix.replicaMoveMs = 700;
                    mix.blackoutMs = 0;
                    return mix;
                });
        assertThat(remoteHolds).isPositive();
    }

    @Test
    void leaseThatEndsWhileItIsTrustedIsDetected() {
        assertThat(
                        SimulationRunner.firstFailure(
                                5,
                                3,
                                () -> FaultMix.onlyNewLeaders(5_000, 100),
                                () -> new Clients(true)))
                .contains("own the queue");
    }

    private void run(String test, int nodes, Supplier<FaultMix> faults) {
        SimulationRunner.run(
                "domain/topics HeldSimulationTest#" + test,
                2,
                nodes,
                () -> faults.get().withConstantSkew(),
                () -> {
                    countLastRun();
                    last = new Clients(false);
                    return last;
                });
        countLastRun();
        assertThat(List.of(checks, released, handovers)).allMatch(count -> count > 2);
    }

    private void countLastRun() {
        if (last != null) {
            checks += last.messages.checks;
            released += last.messages.released;
            remoteHolds += last.messages.remoteHolds;
            handovers += last.consumers.handovers;
        }
    }

    private static final class Clients implements SimWorkload {
        private final Map<SimHost, SimulatedBroker> byHost = new IdentityHashMap<>();
        private final SimulatedRpcNetwork links = new SimulatedRpcNetwork();
        private final boolean shortLeases;
        private SimulatedCluster cluster;
        private long busyAtNanos = -1;
        SimulatedHeldMessages messages;
        SimulatedOrderlyConsumers consumers;

        Clients(boolean shortLeases) {
            this.shortLeases = shortLeases;
        }

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return byHost.computeIfAbsent(host, life -> new SimulatedBroker(life, false))
                    .machines(group);
        }

        @Override
        public void onNodeStarted(SimHost host) {
            SimulatedBroker broker = byHost.get(host);
            byHost.keySet().removeIf(other -> other.node() == host.node() && !other.equals(host));
            broker.start(new PeerRpc(links.link(host)));
            if (cluster == null) {
                cluster = new SimulatedCluster(host);
                messages = new SimulatedHeldMessages(cluster);
                consumers = new SimulatedOrderlyConsumers(cluster, host::nanos, shortLeases);
                cluster.later(MS, this::startClients);
            }
            cluster.brokers.put(host.node(), broker);
            messages.attach(broker);
            host.every(
                    100 * MS,
                    () -> {
                        if (!cluster.healed && host.random().nextInt(10) == 0) {
                            broker.reject(
                                    ProposalOutcome.Reason.OVERLOADED,
                                    host.random().nextLong(30 * MS));
                        }
                    });
        }

        private void startClients() {
            for (int i = 0; i < 4; i++) {
                messages.sendUntilHealed(i);
                consumers.lockUntilHealed("client " + i);
            }
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        /// Creates the topic in `meta`; does nothing in the other raft groups.
        @Override
        public Command command(int group, long number, RandomGenerator random) {
            var create =
                    new TopicChange.Create(
                            SimulatedCluster.TOPIC, SimulatedCluster.PARTITIONS, Map.of());
            return GroupKind.META.has(group)
                    ? new Command(
                            MachineId.TOPICS,
                            FormatLevel.V0_3,
                            TopicMetadataCommandCodec.encode(
                                    new TopicMetadataCommand.Change(new UUID(7, 7), create)))
                    : new Command(
                            MachineId.LOGS,
                            PartitionCommandCodec.LEVEL,
                            PartitionCommandCodec.delete(0));
        }

        @Override
        public void onHealed() {
            cluster.healed = true;
        }

        /// Waits until the clients have the outcomes of the last decisions.
        @Override
        public boolean isSettled() {
            SimulatedBroker broker = cluster.brokers.firstEntry().getValue();
            if (busyAtNanos < 0 || !describePendingWork().isEmpty()) {
                busyAtNanos = broker.host.nanos();
            }
            if (broker.host.nanos() - busyAtNanos < 2 * SimulatedCluster.REQUEST_TIMEOUT) {
                return false;
            }
            try {
                messages.verify(broker);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return true;
        }

        @Override
        public String describePendingWork() {
            return cluster.brokers.values().stream()
                    .flatMap(broker -> broker.partitions.values().stream())
                    .flatMap(machine -> machine.heldSummaries().values().stream())
                    .map(Object::toString)
                    .findFirst()
                    .orElse("");
        }
    }
}
