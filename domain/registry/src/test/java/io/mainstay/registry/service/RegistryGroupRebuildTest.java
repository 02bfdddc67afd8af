package io.mainstay.registry.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry.Subscription;
import io.mainstay.registry.lease.InstanceProbe;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests the registry while one of its raft groups is rebuilt: views stay unchanged, heartbeats are
/// accepted, and leases restart.
class RegistryGroupRebuildTest {
    private static final int DATA_GROUPS = 3;
    private static final LeaseTerms LEASE = new LeaseTerms(30_000, 90_000);
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final ShiftedClock clock = new ShiftedClock();
    private final List<BreakableMachine<?, ?>> machines = new ArrayList<>();
    private final List<InstanceKey> keys = new ArrayList<>();
    private SegmentedJournal journal;
    private RaftGroups groups;
    private RegistryService registry;

    private void open(long snapshotLogBytes) throws Exception {
        Platform real = RealPlatform.at(directory);
        Platform platform = new Platform(clock, real.random(), real.disk(), real.threads());
        journal = SegmentedJournal.open(new JournalConfig(1 << 20, 0), platform);
        registry =
                RegistryService.open(
                        platform,
                        new RegistryGroups(
                                () -> groups,
                                () -> SlotMap.evenOver(GroupKind.SERVICES, DATA_GROUPS)),
                        RegistryConfig.DEFAULT,
                        InstanceProbe.NONE,
                        MemoryTree.ofJvm(0));
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1,
                                1,
                                DATA_GROUPS,
                                false,
                                snapshotLogBytes,
                                Duration.ofHours(1),
                                16L << 20),
                        platform,
                        journal,
                        group -> {
                            if (group.kind() != GroupKind.SERVICES) {
                                return List.of();
                            }
                            machines.add(new BreakableMachine<>(registry.machineFor(group)));
                            return List.of(machines.getLast());
                        });
        groups.start();
        assertThat(groups.awaitReady(LONG)).isTrue();
        registry.start();
        registry.onListenersOpened();
        for (int i = 0; i < 60; i++) {
            InstanceKey key = RegistryTestData.key("S" + i % 6, "i" + i);
            assertThat(register(key).get(60, TimeUnit.SECONDS)).isInstanceOf(Result.Applied.class);
            keys.add(key);
        }
    }

    @AfterEach
    void close() throws Exception {
        registry.close();
        groups.close();
        journal.close();
    }

    private CompletableFuture<Result<Long>> register(InstanceKey key) {
        CompletableFuture<Result<Long>> outcome = new CompletableFuture<>();
        registry.register(
                RegistryTestData.registration(key, ServiceInstanceStatus.UP, LEASE),
                outcome::complete);
        return outcome;
    }

    private static int groupOf(String service) {
        return SlotMap.evenOver(GroupKind.SERVICES, DATA_GROUPS).groupOf("default", service);
    }

    @Test
    void rebuildsFromLogWithoutSnapshot() throws Exception {
        open(Long.MAX_VALUE);
        failAndRebuild();
    }

    @Test
    void rebuildsFromSnapshotAndLog() throws Exception {
        open(6_000);
        await().atMost(LONG).until(() -> groups.group(groupOf("S0")).status().snapshotOffset() > 0);
        failAndRebuild();
    }

    private void failAndRebuild() throws Exception {
        int broken = groupOf("S0");
        String other =
                keys.stream()
                        .map(InstanceKey::service)
                        .filter(name -> groupOf(name) != broken)
                        .findFirst()
                        .orElseThrow();
        var before = registry.view("default").services();
        List<RegistryView> seen = Collections.synchronizedList(new ArrayList<>());
        try (Subscription _ = registry.subscribe("default", seen::add)) {
            machines.get(broken - GroupKind.SERVICES.id(1)).breakOnce();
            InstanceKey late = RegistryTestData.key("S0", "late");
            assertThat(register(late).get(60, TimeUnit.SECONDS)).isInstanceOf(Result.Unknown.class);
            assertThat(register(RegistryTestData.key("S0", "later")).get(60, TimeUnit.SECONDS))
                    .isInstanceOf(Result.Rejected.class);
            assertThat(registry.view("default").services()).isEqualTo(before);
            // Advance the clock so far that the leases would soon expire unless restarted.
            clock.shiftNanos = TimeUnit.SECONDS.toNanos(80);
            await().atMost(LONG)
                    .until(
                            () -> {
                                assertThat(keys)
                                        .allMatch(
                                                key ->
                                                        registry.renew(key, 0)
                                                                == RenewOutcome.RENEWED);
                                return groups.group(broken).status().role()
                                        == RaftGroup.Role.LEADER;
                            });
            assertThat(groups.group(broken).status().rebuilds()).isEqualTo(1);
            // The change with the unknown outcome was applied.
            await().atMost(LONG).until(() -> registry.instance(late).isPresent());
            assertThat(seen).allMatch(view -> view.services().size() == 6);
            assertThat(seen).allMatch(view -> view.service("S0").instances().size() >= 10);
            assertThat(register(RegistryTestData.key("S0", "later")).get(60, TimeUnit.SECONDS))
                    .isInstanceOf(Result.Applied.class);
        }
        for (var service : before.entrySet()) {
            if (!service.getKey().equals("S0")) {
                assertThat(registry.view("default").service(service.getKey()))
                        .isEqualTo(service.getValue());
            }
        }
        assertThat(RegistryTestData.leases(registry, other)).isNotEmpty();
    }

    @Test
    void leasesRestartAfterRebuild() throws Exception {
        open(Long.MAX_VALUE);
        int broken = groupOf("S0");
        machines.get(broken - GroupKind.SERVICES.id(1)).breakOnce();
        register(RegistryTestData.key("S0", "late")).get(60, TimeUnit.SECONDS);
        await().atMost(LONG).until(() -> RegistryTestData.leases(registry, "S0").isEmpty());
        clock.shiftNanos = TimeUnit.SECONDS.toNanos(80);
        await().atMost(LONG).until(() -> RegistryTestData.leases(registry, "S0").size() == 11);
        assertThat(RegistryTestData.leases(registry, "S0").values())
                .allSatisfy(lease -> assertThat(lease.remainingMs()).isGreaterThan(60_000));
        // The leases of the other groups were not restarted.
        assertThat(keys)
                .filteredOn(key -> groupOf(key.service()) != broken)
                .isNotEmpty()
                .allSatisfy(
                        key ->
                                assertThat(
                                                RegistryTestData.leases(registry, key.service())
                                                        .get(key.instanceId())
                                                        .remainingMs())
                                        .isLessThanOrEqualTo(10_000));
    }

    /// The real clock plus an offset.
    private static final class ShiftedClock implements Clock {
        volatile long shiftNanos;

        @Override
        public long wallMs() {
            return System.currentTimeMillis();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime() + shiftNanos;
        }
    }
}
