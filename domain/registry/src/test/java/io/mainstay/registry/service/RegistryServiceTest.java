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
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegistryTotals;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.ServiceRegistry.Subscription;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.session.RegistrySession;
import io.mainstay.registry.session.RegistrySessionConnection;
import io.mainstay.registry.session.RegistrySessionManager;
import io.mainstay.registry.session.RegistrySessionTerms;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Tests the registry on real raft groups and a real disk.
class RegistryServiceTest {
    private static final int DATA_GROUPS = 3;
    private static final LeaseTerms LONG = new LeaseTerms(30_000, 90_000);

    @TempDir Path directory;

    private SegmentedJournal journal;
    private RaftGroups groups;
    private RegistryService registry;

    @BeforeEach
    void open() throws Exception {
        start();
        registry.onListenersOpened();
    }

    private void start() throws Exception {
        Platform platform = RealPlatform.at(directory);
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
                                1, 1, DATA_GROUPS, false, 20_000, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        group ->
                                group.kind() == GroupKind.SERVICES
                                        ? List.of(registry.machineFor(group))
                                        : List.of());
        groups.start();
        assertThat(groups.awaitReady(Duration.ofSeconds(60))).isTrue();
        registry.start();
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

    private Result<Long> register(InstanceKey key, LeaseTerms lease) throws Exception {
        InstanceRegistration registration =
                RegistryTestData.registration(key, ServiceInstanceStatus.UP, lease);
        return awaitOutcome(done -> registry.register(registration, done));
    }

    @Test
    void firstRegistrationCreatesNamespaceUpToLimit() throws Exception {
        assertThat(register(new InstanceKey("../x", "A", "a"), LONG))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        refused ->
                                assertThat(refused.message())
                                        .contains("A namespace must have 1 to 64"));
        int max = RegistryConfig.DEFAULT.limits().maxNamespaces();
        List<CompletableFuture<Result<Long>>> together = new ArrayList<>();
        for (int i = 0; i < max + 20; i++) {
            CompletableFuture<Result<Long>> outcome = new CompletableFuture<>();
            registry.register(
                    RegistryTestData.registration(
                            new InstanceKey("n" + i, "A", "a"), ServiceInstanceStatus.UP, LONG),
                    outcome::complete);
            together.add(outcome);
        }
        int refused = 0;
        for (CompletableFuture<Result<Long>> one : together) {
            refused += one.get(60, TimeUnit.SECONDS) instanceof Result.Rejected<Long> ? 1 : 0;
        }
        assertThat(refused).isEqualTo(20);
        assertThat(registry.namespaces()).hasSize(max);
        assertThat(register(new InstanceKey("n0", "B", "b"), LONG))
                .isInstanceOf(Result.Applied.class);
        assertThat(register(RegistryTestData.key("B", "b"), LONG))
                .isInstanceOf(Result.Applied.class);
        assertThat(register(new InstanceKey("late", "A", "a"), LONG))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        late -> assertThat(late.message()).contains("256 namespaces"));
    }

    @Test
    void changeIsVisibleWhenAcknowledged() throws Exception {
        InstanceKey key = RegistryTestData.key("ORDER", "one:8080");
        assertThat(registry.renew(key, 0)).isEqualTo(RenewOutcome.NOT_FOUND);
        assertThat(register(key, LONG)).isInstanceOf(Result.Applied.class);
        assertThat(registry.instance(key)).isPresent();
        assertThat(registry.renew(key, 0)).isEqualTo(RenewOutcome.RENEWED);
        assertThat(registry.renew(key, 5)).isEqualTo(RenewOutcome.STALE_REGISTRATION);
        assertThat(
                        awaitOutcome(
                                done ->
                                        registry.override(
                                                key, ServiceInstanceStatus.OUT_OF_SERVICE, done)))
                .isInstanceOf(Result.Applied.class);
        assertThat(registry.view("default").statusCounts())
                .containsOnlyKeys(ServiceInstanceStatus.OUT_OF_SERVICE);
        assertThat(awaitOutcome(done -> registry.cancel(key, done)))
                .isInstanceOf(Result.Applied.class);
        assertThat(awaitOutcome(done -> registry.cancel(key, done)))
                .isEqualTo(ServiceRegistry.NOT_FOUND);
        assertThat(registry.renew(key, 0)).isEqualTo(RenewOutcome.NOT_FOUND);
        assertThat(registry.totals()).isEqualTo(new RegistryTotals(1, 3));
    }

    @Test
    void restartLosesNothingAndNeverServesEmptyView() throws Exception {
        List<CompletableFuture<Result<Long>>> all = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            InstanceKey key = RegistryTestData.key("S" + i % 20, "i" + i);
            CompletableFuture<Result<Long>> one = new CompletableFuture<>();
            registry.register(
                    RegistryTestData.registration(key, ServiceInstanceStatus.UP, LONG),
                    one::complete);
            all.add(one);
        }
        for (CompletableFuture<Result<Long>> one : all) {
            assertThat(one.get(60, TimeUnit.SECONDS)).isInstanceOf(Result.Applied.class);
        }
        var before = registry.view("default").services();
        for (int restart = 0; restart < 2; restart++) {
            close();
            open();
            List<RegistryView> seen = Collections.synchronizedList(new ArrayList<>());
            try (Subscription _ = registry.subscribe("default", seen::add)) {
                assertThat(registry.view("default").services()).isEqualTo(before);
                assertThat(seen).isNotEmpty().allMatch(view -> view.services().size() == 20);
            }
            // Leadership changes are reported on the apply thread.
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> RegistryTestData.leases(registry, "S0").size() == 25);
            assertThat(RegistryTestData.leases(registry, "S0"))
                    .allSatisfy(
                            (_, lease) ->
                                    assertThat(lease.remainingMs()).isBetween(60_000L, 90_000L));
        }
    }

    @Test
    void expiredLeaseIsEvictedAndSubscribersAreNotified() throws Exception {
        InstanceKey key = RegistryTestData.key("ORDER", "one");
        assertThat(register(key, new LeaseTerms(100, 300))).isInstanceOf(Result.Applied.class);
        List<RegistryView> seen = Collections.synchronizedList(new ArrayList<>());
        try (Subscription _ = registry.subscribe("default", seen::add)) {
            await().atMost(Duration.ofSeconds(60)).until(() -> seen.getLast().services().isEmpty());
        }
        assertThat(seen.getLast().recent())
                .singleElement()
                .satisfies(c -> assertThat(c.kind()).isEqualTo(RegistryView.Kind.DELETED));
        assertThat(registry.renew(key, 0)).isEqualTo(RenewOutcome.NOT_FOUND);
    }

    @Test
    void noLeaseExpiresBeforeNodeListens() throws Exception {
        close();
        start();
        InstanceKey key = RegistryTestData.key("ORDER", "one");
        assertThat(register(key, new LeaseTerms(100, 300))).isInstanceOf(Result.Applied.class);
        await().during(Duration.ofSeconds(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> registry.instance(key).isPresent());
        registry.onListenersOpened();
        await().atMost(Duration.ofSeconds(60)).until(() -> registry.instance(key).isEmpty());
    }

    @Test
    void oversizedOrInvalidInputIsRejectedWithMessage() throws Exception {
        assertThat(register(RegistryTestData.key("ORDER\n", "one"), LONG))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        refused -> assertThat(refused.message()).contains("control"));
        TreeMap<String, String> many = new TreeMap<>();
        for (int i = 0; i <= 1_000; i++) {
            many.put("k" + i, "v");
        }
        InstanceKey key = RegistryTestData.key("ORDER", "one");
        assertThat(awaitOutcome(done -> registry.putMetadata(key, many, done)))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        refused -> assertThat(refused.message()).contains("1001"));
    }

    @Test
    void protectionSwitchSurvivesRestart() throws Exception {
        assertThat(awaitOutcome(done -> registry.enableProtection(false, done)))
                .isInstanceOf(Result.Applied.class);
        close();
        open();
        await().atMost(Duration.ofSeconds(60)).until(() -> !registry.protection().enabled());
    }

    @Test
    void sessionWithoutGracePeriodEndsWithItsConnection() throws Exception {
        // This session manager is never ticked.
        RegistrySessionManager sessions =
                new RegistrySessionManager(
                        registry, registry::evict, RealPlatform.at(directory).clock(), 10);
        RegistrySessionConnection connection = () -> {};
        RegistrySession session =
                sessions.open("a", "default", "", new RegistrySessionTerms(LONG, 0), connection);
        InstanceKey key = RegistryTestData.key("ORDERS", "a");
        CompletableFuture<Result<Long>> registered = new CompletableFuture<>();
        session.register(
                RegistryTestData.registration(key, ServiceInstanceStatus.UP, LONG),
                registered::complete);
        assertThat(registered.orTimeout(60, TimeUnit.SECONDS).join())
                .isInstanceOf(Result.Applied.class);
        session.onDisconnected(connection);
        await().atMost(Duration.ofSeconds(60)).until(() -> registry.instance(key).isEmpty());
        assertThat(sessions.count()).isZero();
    }

    /// Two session managers act as two nodes: neither knows the other's sessions.
    @Test
    void endedSessionEvictsOnlyInstancesItStillHolds() throws Exception {
        var clock = RealPlatform.at(directory).clock();
        RegistrySessionManager first =
                new RegistrySessionManager(registry, registry::evict, clock, 10);
        RegistrySessionManager second =
                new RegistrySessionManager(registry, registry::evict, clock, 10);
        RegistrySessionConnection before = () -> {};
        RegistrySessionTerms terms = new RegistrySessionTerms(LONG, 0);
        RegistrySession left = first.open("client", "default", "", terms, before);
        InstanceKey moved = RegistryTestData.key("ORDERS", "moved");
        InstanceKey forgotten = RegistryTestData.key("ORDERS", "forgotten");
        for (InstanceKey key : List.of(moved, forgotten)) {
            assertThat(awaitOutcome(done -> left.register(of("client", key), done)))
                    .isInstanceOf(Result.Applied.class);
        }
        RegistrySession now = second.open("client", "default", "", terms, () -> {});
        assertThat(awaitOutcome(done -> now.register(of("client", moved), done)))
                .isInstanceOf(Result.Applied.class);

        left.onDisconnected(before);
        await().atMost(Duration.ofSeconds(60)).until(() -> registry.instance(forgotten).isEmpty());
        assertThat(registry.instance(moved)).isPresent();
        // The evictions of one raft group are applied in order.
        assertThat(awaitOutcome(done -> registry.cancel(moved, done)))
                .isInstanceOf(Result.Applied.class);
    }

    private static InstanceRegistration of(String client, InstanceKey key) {
        return RegistryTestData.heldBy(
                client, RegistryTestData.registration(key, ServiceInstanceStatus.UP, LONG));
    }
}
