package io.mainstay.registry.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.codec.WriteCondition.Failure;
import io.mainstay.common.codec.WriteCondition.IfAbsent;
import io.mainstay.common.codec.WriteCondition.IfPresent;
import io.mainstay.common.codec.WriteCondition.IfVersion;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryConflict;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.command.RegistryCommand.Cancel;
import io.mainstay.registry.command.RegistryCommand.ClearOverride;
import io.mainstay.registry.command.RegistryCommand.EnableProtection;
import io.mainstay.registry.command.RegistryCommand.Evict;
import io.mainstay.registry.command.RegistryCommand.OverrideWeight;
import io.mainstay.registry.command.RegistryCommand.PutMetadata;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.command.StringPool;
import io.mainstay.registry.view.RegistryViews;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Compares the state machine with a plain map on random command sequences, through the codec and
/// with snapshots in between. The view must match the state.
class RegistryMachineTest {
    private static final LeaseTerms LEASE = new LeaseTerms(1_000, 3_000);
    private static final ServiceInstanceStatus[] STATUSES = ServiceInstanceStatus.values();

    private final RegistryViews views = new RegistryViews(180_000);
    private final RegistryMachine machine = new RegistryMachine(views);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void generatedHistoryEqualsTheModel(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RegistryMachine replica = new RegistryMachine(_ -> {});
        StringPool texts = new StringPool();
        TreeMap<InstanceKey, Long> registrations = new TreeMap<>();
        TreeMap<InstanceKey, ServiceInstanceStatus> statuses = new TreeMap<>();
        TreeMap<InstanceKey, ServiceInstanceStatus> overrides = new TreeMap<>();
        long sequence = 0;
        for (long offset = 1; offset <= 2_000; offset++) {
            InstanceKey key =
                    RegistryTestData.key("S" + random.nextInt(4), "i" + random.nextInt(12));
            RegistryCommand command = command(random, key, offset);
            RegistryCommand read =
                    EncodedCommand.decode(
                            RegistryCommand.interning(texts),
                            1,
                            RegistryCommand.CODEC.encode(command));
            assertThat(read).isEqualTo(command);
            Result<Long> outcome = machine.apply(offset, offset * 10, read).reply();
            assertThat(replica.apply(offset, offset * 10, read).reply()).isEqualTo(outcome);
            boolean known = registrations.containsKey(key);
            boolean stale =
                    read instanceof Evict evict
                            && known
                            && registrations.getOrDefault(key, 0L) > evict.registration();
            Result.Reason expected =
                    stale
                            ? RegistryConflict.STALE
                            : known || read instanceof Register || read instanceof EnableProtection
                                    ? null
                                    : Result.Kind.NOT_FOUND;
            assertThat(outcome instanceof Result.Rejected<Long> rejected ? rejected.reason() : null)
                    .as("seed %d offset %d %s", seed, offset, read)
                    .isEqualTo(expected);
            if (outcome.isApplied()) {
                switch (read) {
                    case Register(var registration) -> {
                        registrations.put(key, offset);
                        ServiceInstanceStatus said = registration.declared();
                        boolean questioned =
                                said == ServiceInstanceStatus.UP
                                        || said == ServiceInstanceStatus.OUT_OF_SERVICE;
                        statuses.put(key, questioned ? overrides.getOrDefault(key, said) : said);
                    }
                    case Cancel _,
                            RegistryCommand.CancelAsOf _,
                            RegistryCommand.EvictDrained _,
                            Evict _ -> {
                        registrations.remove(key);
                        statuses.remove(key);
                        overrides.remove(key);
                    }
                    case RegistryCommand.Override(_, var status) -> {
                        if (statuses.put(key, status) != status) {
                            overrides.put(key, status);
                        }
                    }
                    case ClearOverride(_, var declared) -> {
                        if (overrides.remove(key) != null) {
                            statuses.put(key, declared);
                        }
                    }
                    case PutMetadata _,
                            OverrideWeight _,
                            EnableProtection _,
                            RegistryCommand.Amend _,
                            RegistryCommand.RemoveRetaining _,
                            RegistryCommand.OverrideStatus _,
                            RegistryCommand.RestoreStatus _,
                            RegistryCommand.SetOverrides _,
                            RegistryCommand.RetainOverrides _,
                            RegistryCommand.ExpireOverrides _,
                            RegistryCommand.FreezeSlots _,
                            RegistryCommand.ImportSlots _,
                            RegistryCommand.SettleSlots _,
                            RegistryCommand.RegisterIf _,
                            RegistryCommand.PutSettings _ -> {}
                }
            }
            if (random.nextInt(5) == 0) {
                machine.publish(offset);
                sequence = sameAsModel(registrations, statuses, sequence);
            }
            if (random.nextInt(200) == 0) {
                byte[] snapshot = snapshot(machine);
                assertThat(snapshot(replica)).isEqualTo(snapshot);
                replica = new RegistryMachine(_ -> {});
                replica.restore(machine.writtenVersion(), ByteBuffer.wrap(snapshot));
                assertThat(replica.digest()).isEqualTo(machine.digest());
            }
        }
    }

    private static RegistryCommand command(SplittableRandom random, InstanceKey key, long offset) {
        ServiceInstanceStatus status = STATUSES[random.nextInt(STATUSES.length)];
        return switch (random.nextInt(9)) {
            case 0 -> new Cancel(key);
            case 1 -> new Evict(key, random.nextLong(offset));
            case 2 -> new RegistryCommand.Override(key, status);
            case 3 -> new ClearOverride(key, status);
            case 4 -> new PutMetadata(key, new TreeMap<>(java.util.Map.of("k", "v" + offset)));
            case 5 -> new EnableProtection(random.nextBoolean());
            case 6 -> new OverrideWeight(key, random.nextInt(4) - 1);
            default -> new Register(RegistryTestData.registration(key, status, LEASE));
        };
    }

    private long sameAsModel(
            TreeMap<InstanceKey, Long> registrations,
            TreeMap<InstanceKey, ServiceInstanceStatus> statuses,
            long before) {
        RegistryView view = views.view(InstanceKey.DEFAULT_NAMESPACE);
        TreeMap<InstanceKey, Long> seen = new TreeMap<>();
        TreeMap<ServiceInstanceStatus, Integer> counts = new TreeMap<>();
        for (ServiceInstancesView service : view.services().values()) {
            assertThat(service.instances()).isNotEmpty();
            for (RegisteredInstance instance : service.instances()) {
                InstanceKey key = instance.key();
                seen.put(key, instance.registration());
                counts.merge(instance.status(), 1, Integer::sum);
                assertThat(instance.status()).isEqualTo(statuses.get(key));
                assertThat(views.instance(key)).contains(instance);
                assertThat(instance.revision()).isLessThanOrEqualTo(service.revision());
            }
        }
        assertThat(seen).isEqualTo(registrations);
        assertThat(view.statusCounts()).isEqualTo(counts);
        assertThat(view.sequence()).isGreaterThanOrEqualTo(before);
        assertThat(view.recent().stream().map(change -> change.instance().key()))
                .doesNotHaveDuplicates();
        assertThat(
                        view.recent().stream()
                                .filter(change -> change.kind() != RegistryView.Kind.DELETED)
                                .map(RegistryView.Change::instance)
                                .collect(
                                        Collectors.toMap(
                                                RegisteredInstance::key, Function.identity())))
                .allSatisfy((key, instance) -> assertThat(views.instance(key)).contains(instance));
        return view.sequence();
    }

    @Test
    void olderRegistrationKeepsNewerDataButRestartsLease() {
        InstanceKey key = RegistryTestData.key("A", "1");
        machine.apply(
                5,
                50,
                new Register(
                        RegistryTestData.registration(key, ServiceInstanceStatus.UP, LEASE, 9)));
        machine.apply(
                6,
                60,
                new Register(
                        RegistryTestData.registration(key, ServiceInstanceStatus.DOWN, LEASE, 8)));
        machine.publish(6);
        assertThat(views.instance(key))
                .hasValueSatisfying(
                        instance -> {
                            assertThat(instance.status()).isEqualTo(ServiceInstanceStatus.UP);
                            assertThat(instance.registration()).isEqualTo(6);
                        });
    }

    @Test
    void operatorWeightLastsUntilCleared() {
        InstanceKey key = RegistryTestData.key("A", "1");
        Register register =
                new Register(RegistryTestData.registration(key, ServiceInstanceStatus.UP, LEASE));
        int own = register.registration().weight();
        machine.apply(5, 50, register);
        machine.apply(6, 60, new OverrideWeight(key, 7));
        machine.apply(7, 70, register);
        machine.publish(7);
        RegisteredInstance weighed = views.instance(key).orElseThrow();
        assertThat(weighed.weight()).isEqualTo(7);
        assertThat(weighed.ownerWeight()).isEqualTo(own);

        RegistryMachine restored = new RegistryMachine(_ -> {});
        restored.restore(machine.writtenVersion(), ByteBuffer.wrap(snapshot(machine)));
        assertThat(restored.digest()).isEqualTo(machine.digest());

        machine.apply(8, 80, new OverrideWeight(key, ServiceRegistry.OWNER_WEIGHT));
        machine.publish(8);
        RegisteredInstance free = views.instance(key).orElseThrow();
        assertThat(free.weight()).isEqualTo(own);
        assertThat(free.attributes()).isEqualTo(register.registration().attributes());
    }

    @Test
    void deltaReadersContinueAfterRestore() {
        InstanceKey key = RegistryTestData.key("A", "1");
        machine.apply(
                5,
                50,
                new Register(RegistryTestData.registration(key, ServiceInstanceStatus.UP, LEASE)));
        RegistryViews after = new RegistryViews(180_000);
        RegistryMachine restored = new RegistryMachine(after);
        restored.restore(machine.writtenVersion(), ByteBuffer.wrap(snapshot(machine)));
        restored.publish(5);
        assertThat(after.view("default").recent()).hasSize(1);
        assertThat(after.instance(key)).isPresent();
    }

    @Test
    void deltaDropsChangesOutsideWindow() {
        machine.apply(
                1,
                1_000,
                new Register(
                        RegistryTestData.registration(
                                RegistryTestData.key("A", "1"), ServiceInstanceStatus.UP, LEASE)));
        machine.publish(1);
        long sequence = views.view("default").sequence();
        views.prune(181_000);
        assertThat(views.view("default").recent()).hasSize(1);
        views.prune(181_001);
        assertThat(views.view("default").recent()).isEmpty();
        assertThat(views.view("default").sequence()).isEqualTo(sequence + 1);
    }

    @Test
    void unusedNamespaceIsDroppedAndSequenceNeverDecreases() {
        InstanceKey key = new InstanceKey("team-a", "A", "1");
        Register register =
                new Register(RegistryTestData.registration(key, ServiceInstanceStatus.UP, LEASE));
        machine.apply(1, 1_000, register);
        machine.apply(2, 2_000, new Cancel(key));
        machine.publish(2);
        assertThat(views.isUsed("team-a")).isTrue();
        assertThat(views.usedNamespaces()).containsExactly("team-a");
        List<RegistryView> seen = new ArrayList<>();
        var watch = views.subscribe("team-a", seen::add);
        views.prune(1_000_000);
        assertThat(views.usedNamespaces()).isEmpty();
        watch.close();
        long before = views.view("team-a").sequence();
        views.prune(1_000_000);
        assertThat(views.view("team-a").sequence()).isGreaterThan(before);
        machine.apply(3, 3_000, register);
        machine.publish(3);
        assertThat(views.view("team-a").sequence()).isGreaterThan(before);
        assertThat(views.view("team-a").services()).containsOnlyKeys("A");
        assertThat(seen).hasSize(2);
    }

    private static byte[] snapshot(RegistryMachine machine) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(
                chunk -> {
                    byte[] copy = new byte[chunk.remaining()];
                    chunk.get(copy);
                    bytes.writeBytes(copy);
                });
        return bytes.toByteArray();
    }

    @Test
    void aFrozenStateIgnoresLaterCommands() {
        RegistryMachine source = new RegistryMachine(_ -> {});
        InstanceKey key = RegistryTestData.key("ORDERS", "a");
        source.apply(
                1,
                1,
                new RegistryCommand.Register(
                        RegistryTestData.registration(
                                key, ServiceInstanceStatus.UP, new LeaseTerms(1_000, 3_000))));
        long digest = source.digest();
        var frozen = source.frozenState();
        source.apply(2, 2, new RegistryCommand.Cancel(key));
        source.apply(3, 3, new RegistryCommand.EnableProtection(false));

        ByteBuffer bytes = ByteBuffer.allocate(4_096);
        frozen.snapshot(bytes::put);
        source.restore(source.writtenVersion(), bytes.flip());

        assertThat(source.digest()).isEqualTo(digest);
    }

    @Test
    void conditionalRegistrationComparesTheRevision() {
        InstanceRegistration instance =
                RegistryTestData.registration(
                        RegistryTestData.key("S", "i"), ServiceInstanceStatus.UP, LEASE);

        assertThat(registerIf(1, new IfPresent(), instance)).isEqualTo(Failure.CHANGED);
        assertThat(registerIf(2, new IfAbsent(), instance)).isNull();
        assertThat(registerIf(3, new IfAbsent(), instance)).isEqualTo(Failure.EXISTS);
        assertThat(registerIf(4, new IfVersion(2), instance)).isNull();
        assertThat(registerIf(5, new IfVersion(2), instance)).isEqualTo(Failure.CHANGED);
    }

    private Result.@Nullable Reason registerIf(
            long offset, WriteCondition condition, InstanceRegistration instance) {
        Result<Long> result =
                machine.apply(offset, offset, new RegistryCommand.RegisterIf(condition, instance))
                        .reply();
        return result instanceof Result.Rejected<Long> rejected ? rejected.reason() : null;
    }
}
