package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.InstanceStatus;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Registration;
import io.mainstay.client.Selector;
import io.mainstay.client.ServiceView.Freshness;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.FaultProxy;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Tests the Java client against a node in another process, under process and network faults.
@Tag("registry")
class StreamingClientTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int HISTORIES = Boolean.getBoolean("mainstay.long") ? 6 : 2;

    @TempDir static Path home;
    private static NodeProcess node;

    @TempDir Path directory;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(home);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static ClientOptions.Builder options(int port) {
        return ClientOptions.builder()
                .addresses("127.0.0.1:" + port)
                .maxBackOff(Duration.ofSeconds(1));
    }

    private static MainstayClient connect(int port) {
        return MainstayClient.connect(options(port).build());
    }

    private static Instance instance(String service, String id) {
        return Instance.of(service, id, "127.0.0.1", 8080).metadata("version", "1").build();
    }

    private static void awaitAcknowledged(Registration registration) throws Exception {
        registration.acknowledged().get(60, TimeUnit.SECONDS);
    }

    private JavaProcess program(String service, String id, int leaseMs) {
        JavaProcess started =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "client " + id,
                                JavaProcess.sameJava(),
                                List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                                System.getProperty("java.class.path"),
                                RegistryClientProgram.class.getName(),
                                List.of(
                                        String.valueOf(node.grpcPort()),
                                        service,
                                        id,
                                        String.valueOf(leaseMs)),
                                directory.resolve(id + ".log")));
        await().atMost(TIMEOUT).until(() -> started.log().contains("registered"));
        return started;
    }

    @Test
    void oneClientSeesAnotherClientsRegistration() throws Exception {
        try (MainstayClient owner = connect(node.grpcPort());
                MainstayClient reader = connect(node.grpcPort())) {
            RecordingSubscription views = new RecordingSubscription(reader, "seen");
            Registration one = owner.register(instance("seen", "a"));
            awaitAcknowledged(one);
            awaitAcknowledged(owner.register(instance("seen", "b")));
            views.await(Set.of("a", "b"));
            assertThat(views.view().instances().get(0).metadata()).containsEntry("version", "1");
            one.status(InstanceStatus.OUT_OF_SERVICE).get(60, TimeUnit.SECONDS);
            await().atMost(TIMEOUT).until(() -> views.view().up().size() == 1);
            assertThat(reader.services().get(60, TimeUnit.SECONDS)).contains("seen");
            one.cancel().get(60, TimeUnit.SECONDS);
            views.await(Set.of("b"));
            owner.close();
            views.await(Set.of());
            assertThat(views.violations()).isEmpty();
        }
    }

    @Test
    void subscribersOfOneServiceMaySelectDifferentInstances() throws Exception {
        try (MainstayClient client = connect(node.grpcPort())) {
            awaitAcknowledged(
                    client.register(
                            Instance.of("parts", "east", "127.0.0.1", 1).zone("east").build()));
            awaitAcknowledged(
                    client.register(
                            Instance.of("parts", "west", "127.0.0.1", 2)
                                    .zone("west")
                                    .label("tier", "gold")
                                    .build()));
            var east = client.subscribe("parts", Selector.zone("east"));
            var gold = client.subscribe("parts", Selector.label("tier", "gold"));
            await().atMost(TIMEOUT)
                    .until(() -> RecordingSubscription.ids(east.view()).equals(Set.of("east")));
            await().atMost(TIMEOUT)
                    .until(() -> RecordingSubscription.ids(gold.view()).equals(Set.of("west")));
        }
    }

    @Test
    @LongTest
    void killedClientExpiresAndTerminatedClientDeregisters() {
        try (MainstayClient reader = connect(node.grpcPort());
                JavaProcess killed = program("ends", "killed", 5_000);
                JavaProcess ended = program("ends", "ended", 5_000)) {
            RecordingSubscription views = new RecordingSubscription(reader, "ends");
            views.await(Set.of("ended", "killed"));
            killed.kill();
            views.await(Set.of("ended"));
            assertThat(ended.terminate()).isTrue();
            views.await(Set.of());
        }
    }

    @Test
    @LongTest
    void shortPauseKeepsTheRegistrationAndClientReregistersAfterALongOne() throws Exception {
        try (MainstayClient reader = connect(node.grpcPort());
                JavaProcess sleeper = program("sleeps", "sleeper", 15_000)) {
            RecordingSubscription views = new RecordingSubscription(reader, "sleeps");
            views.await(Set.of("sleeper"));
            views.clearSeen();
            sleeper.pause();
            await("nobody sees it go for 3 s")
                    .during(Duration.ofSeconds(3))
                    .atMost(TIMEOUT)
                    .until(() -> !views.seen().contains(Set.of()));
            sleeper.resume();
            await().atMost(TIMEOUT).until(() -> sleeper.log().contains("pause "));
            assertThat(views.seen()).doesNotContain(Set.of());

            sleeper.pause();
            views.await(Set.of());
            await("it stays away while it sleeps")
                    .during(Duration.ofSeconds(4))
                    .atMost(TIMEOUT)
                    .until(() -> RecordingSubscription.ids(views.view()).isEmpty());
            sleeper.resume();
            views.await(Set.of("sleeper"));
        }
    }

    @Test
    void droppedConnectionCausesNoFlapAndHalfOpenConnectionIsDetected() throws Exception {
        try (FaultProxy proxy = FaultProxy.open(node.grpcPort());
                MainstayClient owner =
                        MainstayClient.connect(
                                options(proxy.port()).grace(Duration.ofSeconds(30)).build());
                MainstayClient reader = connect(node.grpcPort())) {
            RecordingSubscription views = new RecordingSubscription(reader, "cut");
            awaitAcknowledged(owner.register(instance("cut", "a")));
            views.await(Set.of("a"));
            views.clearSeen();
            for (int round = 1; round <= 5; round++) {
                if (round % 2 == 0) {
                    proxy.closeConnections();
                } else {
                    proxy.resetConnections();
                }
                long wanted = round + 1;
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        owner.state().connected()
                                                && owner.state().connections() >= wanted);
            }
            assertThat(views.seen()).as("nobody was told").isEmpty();

            proxy.halfOpen();
            await().atMost(TIMEOUT).until(() -> !owner.state().connected());
            views.await(Set.of());
            proxy.heal();
            views.await(Set.of("a"));
            assertThat(views.violations()).isEmpty();
        }
    }

    @Test
    void nodeRestartEmptiesNoView() throws Exception {
        try (MainstayClient owner = connect(node.grpcPort());
                MainstayClient reader = connect(node.grpcPort())) {
            RecordingSubscription views = new RecordingSubscription(reader, "again");
            Set<String> all = new TreeSet<>();
            for (int i = 0; i < 20; i++) {
                awaitAcknowledged(owner.register(instance("again", "i" + i)));
                all.add("i" + i);
            }
            views.await(all);
            views.clearSeen();
            node.kill();
            await().atMost(TIMEOUT).until(() -> views.view().freshness() == Freshness.STALE);
            assertThat(RecordingSubscription.ids(views.view())).isEqualTo(all);
            node.restart();
            views.await(all);
            assertThat(views.seen()).containsOnly(all);
            Registration late = owner.register(instance("again", "late"));
            awaitAcknowledged(late);
            all.add("late");
            views.await(all);
            assertThat(views.violations()).isEmpty();
        }
    }

    @Test
    void clientThatStartsWithoutANodeUsesTheCachedViews() throws Exception {
        try (FaultProxy proxy = FaultProxy.open(node.grpcPort());
                MainstayClient owner = connect(node.grpcPort())) {
            awaitAcknowledged(owner.register(instance("cached", "a")));
            Path cache = directory.resolve("cache");
            try (MainstayClient first =
                    MainstayClient.connect(options(proxy.port()).cacheDirectory(cache).build())) {
                new RecordingSubscription(first, "cached").await(Set.of("a"));
            }
            proxy.refuseConnections();
            try (MainstayClient second =
                    MainstayClient.connect(options(proxy.port()).cacheDirectory(cache).build())) {
                var views = second.subscribe("cached");
                assertThat(views.awaitKnown(TIMEOUT).freshness()).isEqualTo(Freshness.STALE);
                assertThat(RecordingSubscription.ids(views.view())).containsExactly("a");
                awaitAcknowledged(owner.register(instance("cached", "b")));
                proxy.acceptConnections();
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        views.view().live()
                                                && RecordingSubscription.ids(views.view())
                                                        .equals(Set.of("a", "b")));
            }
        }
    }

    @Test
    @LongTest
    void slowReaderAffectsNoOtherClientAndConverges() throws Exception {
        try (FaultProxy proxy = FaultProxy.open(node.grpcPort());
                MainstayClient owner = connect(node.grpcPort());
                MainstayClient slow = connect(proxy.port());
                MainstayClient fast = connect(node.grpcPort())) {
            RecordingSubscription slowViews = new RecordingSubscription(slow, "slow");
            RecordingSubscription fastViews = new RecordingSubscription(fast, "slow");
            Registration first = owner.register(instance("slow", "first"));
            awaitAcknowledged(first);
            slowViews.await(Set.of("first"));
            proxy.stall();
            Set<String> all = new TreeSet<>(Set.of("first"));
            String text = "x".repeat(2_000);
            for (int i = 0; i < 300; i++) {
                Instance large =
                        Instance.of("slow", "i" + i, "127.0.0.1", 1).metadata("text", text).build();
                awaitAcknowledged(owner.register(large));
                all.add("i" + i);
            }
            fastViews.await(all);
            assertThat(RecordingSubscription.ids(slowViews.view())).hasSizeLessThan(all.size());
            proxy.resume();
            slowViews.await(all);
            assertThat(slowViews.seen().size()).isLessThanOrEqualTo(fastViews.seen().size());
            assertThat(slowViews.violations()).isEmpty();
        }
    }

    @Test
    @LongTest
    void afterAnyHistoryAndAnyDisconnectsAllViewsAreEqual() throws Exception {
        for (long seed = 1; seed <= HISTORIES; seed++) {
            history(seed);
        }
    }

    private static void history(long seed) throws Exception {
        Random random = new Random(seed);
        String service = "history" + seed;
        try (FaultProxy ownersProxy = FaultProxy.open(node.grpcPort());
                FaultProxy readersProxy = FaultProxy.open(node.grpcPort());
                MainstayClient owner = connect(ownersProxy.port());
                MainstayClient reader = connect(readersProxy.port());
                MainstayClient witness = connect(node.grpcPort())) {
            RecordingSubscription views = new RecordingSubscription(reader, service);
            RecordingSubscription truth = new RecordingSubscription(witness, service);
            Map<String, Registration> registered = new HashMap<>();
            for (int step = 0; step < 80; step++) {
                String id = "i" + random.nextInt(12);
                switch (random.nextInt(8)) {
                    case 0 -> ownersProxy.resetConnections();
                    case 1 -> readersProxy.resetConnections();
                    case 2 -> readersProxy.closeConnections();
                    case 3, 4 -> {
                        Registration old = registered.remove(id);
                        if (old != null) {
                            old.close();
                        }
                    }
                    default ->
                            registered.put(
                                    id,
                                    owner.register(
                                            Instance.of(service, id, "127.0.0.1", 1 + step)
                                                    .build()));
                }
                if (random.nextInt(6) == 0) {
                    await().atMost(TIMEOUT).until(() -> reader.state().connected());
                }
            }
            Set<String> wanted = new TreeSet<>(registered.keySet());
            truth.await(wanted);
            views.await(wanted);
            await("seed " + seed)
                    .atMost(TIMEOUT)
                    .until(() -> views.view().instances().equals(truth.view().instances()));
            for (Instance one : views.view().instances()) {
                assertThat(one.port())
                        .isEqualTo(registered.get(one.instanceId()).instance().port());
            }
            assertThat(views.violations()).as("seed " + seed).isEmpty();
        }
    }
}
