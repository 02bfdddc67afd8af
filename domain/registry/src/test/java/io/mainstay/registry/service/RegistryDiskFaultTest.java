package io.mainstay.registry.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.lease.InstanceProbe;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Tests what registry clients see when the disk is full or fails.
class RegistryDiskFaultTest {
    private static final LeaseTerms LEASE = new LeaseTerms(30_000, 90_000);
    private static final InstanceKey OLD = RegistryTestData.key("ORDER", "old");
    private static final InstanceKey NEW = RegistryTestData.key("ORDER", "new");

    @TempDir Path directory;

    private FaultyDisk disk;
    private SegmentedJournal journal;
    private RaftGroups groups;
    private RegistryService registry;

    @BeforeEach
    void open() throws Exception {
        Platform real = RealPlatform.at(directory);
        disk = new FaultyDisk(real.disk());
        Platform platform = new Platform(real.clock(), real.random(), disk, real.threads());
        journal = SegmentedJournal.open(new JournalConfig(1 << 20, 1 << 20), platform);
        registry =
                RegistryService.open(
                        platform,
                        new RegistryGroups(
                                () -> groups, () -> SlotMap.evenOver(GroupKind.SERVICES, 1)),
                        RegistryConfig.DEFAULT,
                        InstanceProbe.NONE,
                        MemoryTree.ofJvm(0));
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1, 1, 1, false, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        group ->
                                group.kind() == GroupKind.SERVICES
                                        ? java.util.List.of(registry.machineFor(group))
                                        : java.util.List.of());
        groups.start();
        assertThat(groups.awaitReady(Duration.ofSeconds(60))).isTrue();
        registry.start();
        registry.onListenersOpened();
        assertThat(register(OLD)).isInstanceOf(Result.Applied.class);
    }

    @AfterEach
    void close() throws Exception {
        registry.close();
        groups.close();
        journal.close();
    }

    private static Result<Long> awaitOutcome(Consumer<Consumer<Result<Long>>> call)
            throws Exception {
        CompletableFuture<Result<Long>> outcome = new CompletableFuture<>();
        call.accept(outcome::complete);
        return outcome.get(60, TimeUnit.SECONDS);
    }

    private Result<Long> register(InstanceKey key) throws Exception {
        return awaitOutcome(
                done ->
                        registry.register(
                                RegistryTestData.registration(key, ServiceInstanceStatus.UP, LEASE),
                                done));
    }

    private void assertReadsStillWork() {
        assertThat(registry.instance(OLD)).isPresent();
        assertThat(registry.view("default").services()).containsKey("ORDER");
        assertThat(registry.renew(OLD, 0)).isEqualTo(RenewOutcome.RENEWED);
    }

    @Test
    void fullDiskRejectsRegistrationsButAcceptsCancellations() throws Exception {
        disk.full = true;
        // The full disk is detected on a write.
        await().atMost(Duration.ofSeconds(60))
                .until(() -> register(NEW) instanceof Result.Rejected<Long>);
        assertThat(register(RegistryTestData.key("ORDER", "newer")))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        refused -> assertThat(refused.message()).contains("disk.watermark-bytes"));
        assertReadsStillWork();
        assertThat(awaitOutcome(done -> registry.cancel(OLD, done)))
                .isInstanceOf(Result.Applied.class);
        assertThat(registry.instance(OLD)).isEmpty();
        disk.full = false;
        assertThat(register(OLD)).isInstanceOf(Result.Applied.class);
        assertReadsStillWork();
    }

    @Test
    void failedSyncRejectsWritesWithMessageButReadsContinue() throws Exception {
        disk.failsToSync = true;
        assertThat(register(NEW)).isInstanceOf(Result.Unknown.class);
        disk.failsToSync = false;
        // A retry proves nothing, because the OS may have dropped the pages that it could not
        // write.
        for (InstanceKey key : java.util.List.of(NEW, OLD)) {
            assertThat(register(key))
                    .isInstanceOfSatisfying(
                            Result.Rejected.class,
                            refused -> assertThat(refused.message()).contains("restarted"));
        }
        assertThat(awaitOutcome(done -> registry.cancel(OLD, done)))
                .isInstanceOf(Result.Rejected.class);
        assertReadsStillWork();
        close();
        open();
        assertThat(registry.instance(OLD)).isPresent();
    }
}
