package io.mainstay.coordination.state;

import io.mainstay.common.Check;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.LockView.Holder;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.tree.TreeChange;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Runs a tree with its sessions and locks on three voters under every fault. The replicas agree
/// after each command, including after snapshots, and the state invariants hold.
class CoordinationSimulationTest {

    @Test
    void threeReplicasAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/coordination CoordinationSimulationTest#threeReplicasAgreeUnderEveryFault",
                3,
                ClientWorkload::new);
    }

    private static final class ClientWorkload implements SimWorkload {

        /// Session ids derive from zxids, and there are about as many zxids as commands.
        private static final int ZXIDS = 400;

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            Invariants rules = new Invariants();
            CoordinationMachine machine = new CoordinationMachine(rules::changed);
            rules.machine = machine;
            return List.of(machine);
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            CoordinationCommand command = command(random);
            if (random.nextInt(3) == 0) {
                command =
                        new CoordinationCommand.InNamespace(
                                command, "team" + random.nextInt(2), 2 + random.nextInt(8));
            } else if (random.nextInt(10) == 0) {
                command = new CoordinationCommand.RemoveNamespace("team" + random.nextInt(2));
            }
            return new Command(
                    MachineId.COORDINATION,
                    CoordinationCommand.LEVEL,
                    CoordinationCommand.CODEC.encode(command));
        }

        private static long session(RandomGenerator random) {
            return CoordinationMachine.FIRST_SESSION + random.nextInt(ZXIDS);
        }

        private static CoordinationCommand command(RandomGenerator random) {
            return switch (random.nextInt(12)) {
                case 0, 1, 2 -> new CoordinationCommand.OpenSession(10_000, new byte[] {(byte) 1});
                case 3 -> new CoordinationCommand.AttachSession(session(random), new byte[] {1}, 9);
                case 4 -> new CoordinationCommand.CloseSession(session(random), 1);
                case 5, 6 ->
                        new CoordinationCommand.Acquire(
                                new LockRequest(
                                        session(random),
                                        "lock" + random.nextInt(2),
                                        "one",
                                        random.nextBoolean() ? 1 : LockRequest.ALL,
                                        LockRequest.ALL,
                                        ""),
                                true);
                case 7 ->
                        new CoordinationCommand.Release(
                                session(random), "lock" + random.nextInt(2), "one");
                case 8 -> new CoordinationCommand.AddToCounter("counter", random.nextInt(5) - 2);
                default -> write(random);
            };
        }

        private static CoordinationCommand write(RandomGenerator random) {
            List<ZnodeChange> changes = new ArrayList<>();
            for (int i = random.nextInt(3); i >= 0; i--) {
                changes.add(RandomCoordinationCommands.change(random));
            }
            return new CoordinationCommand.Write(
                    random.nextBoolean() ? 0 : session(random),
                    1,
                    List.of(RandomCoordinationCommands.ANN),
                    changes);
        }
    }

    /// The invariants of every replica's state.
    private static final class Invariants {

        private static final int LOOKS = 16;

        @SuppressWarnings("NullAway.Init")
        private CoordinationMachine machine;

        private final Map<String, Long> tokens = new HashMap<>();
        private int publications;

        void changed(ZnodeTree tree, List<TreeChange> changes) {
            for (TreeChange change : changes) {
                Check.that(change.zxid() <= tree.zxid(), "a change that is not yet shown");
            }
            if (++publications % LOOKS == 0) {
                tree.walk(
                        "/",
                        (path, node) ->
                                Check.that(
                                        node.session() == 0
                                                || machine.session(node.session()) != null,
                                        "%s outlived its session",
                                        path));
            }
            machine.defaultNamespace().locks().values().forEach(this::checkLock);
        }

        private void checkLock(LockView lock) {
            long permits = 0;
            for (Holder one : lock.held()) {
                permits += one.permits();
            }
            Check.that(permits <= lock.totalPermits(), "%s was given to too many", lock.name());
            if (permits == lock.totalPermits() && lock.held().size() == 1) {
                long token = lock.held().getFirst().token();
                Check.that(
                        token >= tokens.getOrDefault(lock.name(), 0L),
                        "the token of %s went back",
                        lock.name());
                tokens.put(lock.name(), token);
            }
        }
    }
}
