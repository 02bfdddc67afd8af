package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimulationRunner;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;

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

    private static final class Clients extends SimulatedTopics {
        private final boolean shortLeases;
        private SimulatedCluster cluster;
        private long busyAtNanos = -1;
        SimulatedHeldMessages messages;
        SimulatedOrderlyConsumers consumers;

        Clients(boolean shortLeases) {
            this.shortLeases = shortLeases;
        }

        @Override
        public void onNodeStarted(SimHost host) {
            super.onNodeStarted(host);
            SimulatedBroker broker = brokerOf(host);
            if (cluster == null) {
                cluster = new SimulatedCluster(host);
                messages = new SimulatedHeldMessages(cluster);
                consumers = new SimulatedOrderlyConsumers(cluster, host::nanos, shortLeases);
                cluster.later(MS, this::startClients);
            }
            cluster.brokers.put(host.node(), broker);
            messages.attach(broker);
        }

        private void startClients() {
            for (int i = 0; i < 4; i++) {
                messages.sendUntilHealed(i);
                consumers.lockUntilHealed("client " + i);
            }
        }

        @Override
        public void onHealed() {
            super.onHealed();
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
