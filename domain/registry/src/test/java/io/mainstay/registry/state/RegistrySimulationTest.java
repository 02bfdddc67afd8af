package io.mainstay.registry.state;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.command.RegistryCommand.Cancel;
import io.mainstay.registry.command.RegistryCommand.ClearOverride;
import io.mainstay.registry.command.RegistryCommand.EnableProtection;
import io.mainstay.registry.command.RegistryCommand.Evict;
import io.mainstay.registry.command.RegistryCommand.PutMetadata;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.view.RegistryViews;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Runs the registry's state machine on three voters under every fault. The replicas must agree
/// after each command, including their snapshots.
class RegistrySimulationTest {

    @Test
    void threeReplicasAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/registry RegistrySimulationTest#threeReplicasAgreeUnderEveryFault",
                4,
                Registrations::new);
    }

    private static final class Registrations implements SimWorkload {
        private static final LeaseTerms LEASE = new LeaseTerms(1_000, 3_000);
        private static final ServiceInstanceStatus[] STATUSES = ServiceInstanceStatus.values();

        /// Those of the replica that started last, for revisions that are often current.
        private RegistryViews views = new RegistryViews(180_000);

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            views = new RegistryViews(180_000);
            return List.of(new RegistryMachine(views));
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            RegistryCommand command = change(number, random);
            return new Command(
                    MachineId.REGISTRY,
                    RegistryCommand.CODEC.levelOf(command),
                    RegistryCommand.CODEC.encode(command));
        }

        private RegistryCommand change(long number, RandomGenerator random) {
            InstanceKey key =
                    RegistryTestData.key("S" + random.nextInt(4), "i" + random.nextInt(8));
            ServiceInstanceStatus status = STATUSES[random.nextInt(STATUSES.length)];
            InstanceOverrides overrides = InstanceOverrides.NONE.withStatus(status);
            return switch (random.nextInt(26)) {
                case 0 -> new Cancel(key);
                case 1 -> new Evict(key, random.nextLong(2_000));
                case 2 -> new RegistryCommand.Override(key, status);
                case 3 -> new ClearOverride(key, status);
                case 4 -> new PutMetadata(key, new TreeMap<>(Map.of("k", "v" + number)));
                case 5 -> new EnableProtection(random.nextBoolean());
                case 6 ->
                        new Register(
                                RegistryTestData.registration(key, status, LeaseTerms.PERSISTENT));
                case 7 ->
                        new RegistryCommand.PutSettings(
                                key.namespace(),
                                key.service(),
                                new TreeMap<>(
                                        Map.of("k", random.nextBoolean() ? "" : "v" + number)));
                case 8, 9 ->
                        new RegistryCommand.Amend(
                                key,
                                views.instance(key).map(RegisteredInstance::revision).orElse(0L),
                                status,
                                new InstanceOverrides(
                                        50, "0.5", null, new TreeMap<>(Map.of("a", "v" + number))));
                case 10, 11 ->
                        new RegistryCommand.RemoveRetaining(
                                key, Long.MAX_VALUE, random.nextInt(5_000));
                case 12 -> new RegistryCommand.OverrideStatus(key, status);
                case 13 -> new RegistryCommand.RestoreStatus(key, status);
                case 14 ->
                        new RegistryCommand.SetOverrides(
                                key,
                                views.instance(key).map(RegisteredInstance::revision).orElse(0L),
                                overrides);
                case 15 ->
                        new RegistryCommand.RetainOverrides(key, overrides, random.nextInt(5_000));
                case 16 -> new RegistryCommand.ExpireOverrides();
                case 17 ->
                        new RegistryCommand.CancelAsOf(
                                key, key.instanceId(), random.nextInt(9), random.nextInt(5_000));
                case 18 ->
                        new RegistryCommand.EvictDrained(
                                key, Long.MAX_VALUE, random.nextInt(5_000));
                case 19, 20 ->
                        new Register(
                                RegistryTestData.registration(
                                        key, status, LEASE, random.nextInt(9)));
                default -> new Register(RegistryTestData.registration(key, status, LEASE));
            };
        }
    }
}
