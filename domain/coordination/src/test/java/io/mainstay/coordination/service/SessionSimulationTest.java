package io.mainstay.coordination.service;

import static io.mainstay.kernel.group.SimHost.require;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// Simulates clients with sessions on any of three nodes, and checks these invariants:
/// - No session expires before its client can know that it may have.
/// - Two clients never both have reason to believe that they hold the lock.
/// - Fencing tokens only increase.
/// - A read of the register after `sync` sees every version that any client saw before.
class SessionSimulationTest {

    private static final int CLIENTS = 5;

    @Test
    void noSessionExpiresBeforeItsConfirmedTimeout() {
        AtomicInteger seeds = new AtomicInteger();
        SessionWorkload sum = new SessionWorkload();
        SimulationRunner.run(
                "domain/coordination SessionSimulationTest#noSessionExpiresBeforeItsConfirmedTimeout",
                5,
                3,
                () -> FaultMix.withGoodClocks(8_000, 100),
                () -> {
                    seeds.incrementAndGet();
                    return new SessionWorkload(sum);
                });
        assertThat(sum.grants).isGreaterThan(250 * seeds.get());
    }

    @Test
    void failoverExpiresNoSession() {
        SessionWorkload sum = new SessionWorkload();
        SimulationRunner.run(
                "domain/coordination SessionSimulationTest#failoverExpiresNoSession",
                3,
                3,
                () -> FaultMix.onlyNewLeaders(8_000, 400),
                () -> new SessionWorkload(sum));
        assertThat(sum.expired).isZero();
    }

    private static final class SessionWorkload implements SimWorkload {

        private final SessionWorkload sum;
        private final TreeMap<Integer, SimulatedTree> trees = new TreeMap<>();
        private final List<SimulatedSessionClient> clients = new ArrayList<>();
        private int grants;
        private int expired;
        private int confirmationsBefore;

        SessionWorkload() {
            this.sum = this;
        }

        SessionWorkload(SessionWorkload sum) {
            this.sum = sum;
        }

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(trees.computeIfAbsent(group, SimulatedTree::new).machine(host));
        }

        @Override
        public void onNodeStarted(SimHost host) {
            trees.values().forEach(tree -> tree.started(host));
            if (clients.isEmpty()) {
                for (SimulatedTree tree : trees.values()) {
                    List<SimulatedSessionClient> those = new ArrayList<>();
                    for (int i = 0; i < CLIENTS; i++) {
                        those.add(new SimulatedSessionClient(tree, those, host.random()));
                    }
                    clients.addAll(those);
                    those.forEach(client -> client.step(host.nanos(), host::scheduleExternal));
                }
            }
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            return new Command(
                    MachineId.COORDINATION,
                    CoordinationCommand.LEVEL,
                    CoordinationCommand.CODEC.encode(
                            new CoordinationCommand.AddToCounter(
                                    "counter", random.nextInt(5) - 2)));
        }

        private int confirmations() {
            return clients.stream().mapToInt(client -> client.confirmations).sum();
        }

        @Override
        public void onHealed() {
            confirmationsBefore = confirmations();
        }

        @Override
        public boolean isSettled() {
            if (confirmations() < confirmationsBefore + 20 * clients.size()) {
                return false;
            }
            for (SimulatedTree tree : trees.values()) {
                require(tree.grants > 0, "nobody had the lock");
                sum.grants += tree.grants;
            }
            sum.expired += clients.stream().mapToInt(client -> client.expired).sum();
            return true;
        }

        @Override
        public String describePendingWork() {
            return "%d answers".formatted(confirmations() - confirmationsBefore);
        }
    }
}
