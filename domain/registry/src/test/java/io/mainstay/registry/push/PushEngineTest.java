package io.mainstay.registry.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.view.RegistryViews;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Tests the engine with a real state machine and real views, in virtual time.
class PushEngineTest {

    private static final String NAMESPACE = InstanceKey.DEFAULT_NAMESPACE;
    private static final LeaseTerms LEASE = new LeaseTerms(1_000, 5_000);

    private final SimClock clock = new SimClock(0);
    private final RegistryViews views = new RegistryViews(180_000);
    private long bytesPerSecond;
    private long offset;
    private int woken;
    private final MemoryPool memory = MemoryPool.withLimit(1 << 20);
    private PushEngine engine = engine();
    private final RegistryMachine machine =
            new RegistryMachine(
                    applied -> {
                        views.applied(applied);
                        engine.applied(applied);
                    });

    private PushEngine engine() {
        return new PushEngine(
                clock,
                name -> {
                    ServiceInstancesView held =
                            views.view(name.namespace()).service(name.service());
                    return held != null
                            ? held
                            : new ServiceInstancesView(
                                    name.namespace(), name.service(), offset, List.of(), Map.of());
                },
                bytesPerSecond,
                () -> woken++,
                memory);
    }

    @Test
    void subscriptionsAreChargedUntilTheyAreClosed() {
        List<PushSubscription> all = new ArrayList<>();
        while (engine.hasRoom(all.size())) {
            all.add(subscribe("S" + all.size() % 50, InstanceSelector.ALL, new Client()));
        }
        assertThat(all).hasSizeBetween(1_000, 2_000);
        assertThat(engine.hasRoom(0)).isTrue();

        for (PushSubscription each : all) {
            assertThat(each.select(zones("a"))).isTrue();
            assertThat(each.select(zones("a"))).isTrue();
            each.close();
            each.close();
        }
        assertThat(memory.usedBytes()).isZero();
    }

    /// Applies pushes to a local cache, as a real client does.
    private static final class Client implements PushSubscriber {
        private final TreeMap<String, RegisteredInstance> instances = new TreeMap<>();
        private final List<ServiceDelta> deltas = new ArrayList<>();
        private boolean ready = true;
        private long revision;

        /// Whether it changed its selector on this stream. It then cannot know which selector its
        /// revision belongs to.
        private boolean reselected;

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public int push(ServiceDelta delta) {
            assertThat(ready).as("a client that is not ready is told nothing").isTrue();
            assertThat(delta.toRevision()).isGreaterThanOrEqualTo(revision);
            if (delta.full()) {
                instances.clear();
            } else {
                assertThat(delta.fromRevision()).isEqualTo(revision);
            }
            delta.put().forEach(one -> instances.put(one.key().instanceId(), one));
            delta.removed().forEach(instances::remove);
            revision = delta.toRevision();
            deltas.add(delta);
            return 100 + 50 * (delta.put().size() + delta.removed().size());
        }
    }

    private void apply(RegistryCommand command) {
        offset++;
        machine.apply(offset, offset, command);
        machine.publish(offset);
    }

    private void register(String service, String id) {
        apply(
                new RegistryCommand.Register(
                        RegistryTestData.registration(
                                RegistryTestData.key(service, id),
                                ServiceInstanceStatus.UP,
                                LEASE)));
    }

    private void advance(long ms) {
        clock.advance(Duration.ofMillis(ms));
    }

    private void register(String service, String id, String zone, String version) {
        apply(
                new RegistryCommand.Register(
                        RegistryTestData.registration(service, id, zone, version)));
    }

    private PushSubscription subscribe(String service, Client client) {
        return subscribe(service, InstanceSelector.ALL, client);
    }

    private PushSubscription subscribe(String service, InstanceSelector selector, Client client) {
        if (client.reselected) {
            client.reselected = false;
            client.revision = 0;
        }
        return Objects.requireNonNull(
                engine.subscribe(NAMESPACE, service, selector, client.revision, "client", client));
    }

    private static InstanceSelector zones(String... zones) {
        return InstanceSelector.of(List.of(zones), Map.of());
    }

    private static InstanceSelector version(String version) {
        return InstanceSelector.of(List.of(), Map.of("version", version));
    }

    private List<RegisteredInstance> registered(String service) {
        ServiceInstancesView view = views.view(NAMESPACE).service(service);
        return view == null ? List.of() : view.instances();
    }

    @Test
    void subscriberGetsInitialPushEvenForUnknownService() {
        register("A", "a");
        Client client = new Client();
        subscribe("NONE", client);
        engine.runOnce();
        assertThat(client.deltas)
                .singleElement()
                .satisfies(delta -> assertThat(delta.full()).isTrue());
        assertThat(client.instances).isEmpty();
    }

    @Test
    void firstChangeIsPushedImmediatelyAndLaterOnesAreBatchedFor50Ms() {
        Client client = new Client();
        subscribe("A", client);
        engine.runOnce();
        advance(1_000);
        woken = 0;
        register("A", "a");
        assertThat(woken).isPositive();
        engine.runOnce();
        assertThat(client.instances).containsOnlyKeys("a");
        advance(10);
        register("A", "b");
        advance(10);
        register("A", "c");
        assertThat(Duration.ofNanos(engine.runOnce())).isEqualTo(Duration.ofMillis(30));
        assertThat(client.instances).containsOnlyKeys("a");
        advance(30);
        engine.runOnce();
        assertThat(client.instances).containsOnlyKeys("a", "b", "c");
        assertThat(client.deltas).hasSize(3);
    }

    @Test
    void subscribersShareDeltaAndSlowOneGetsMergedDelta() {
        List<Client> quick = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            quick.add(new Client());
            subscribe("A", quick.get(i));
        }
        Client slow = new Client();
        PushSubscription slowOne = subscribe("A", slow);
        engine.runOnce();
        slow.ready = false;
        for (int i = 0; i < 20; i++) {
            register("A", "i" + i);
            advance(60);
            engine.runOnce();
        }
        assertThat(slow.deltas).hasSize(1);
        assertThat(slowOne.isBehind()).isTrue();
        assertThat(engine.totals().behind()).isEqualTo(1);
        assertThat(quick)
                .allSatisfy(
                        one -> {
                            assertThat(one.deltas).hasSize(21);
                            assertThat(one.deltas.getLast())
                                    .isSameAs(quick.getFirst().deltas.getLast());
                        });
        slow.ready = true;
        slowOne.onReady();
        engine.runOnce();
        assertThat(slow.deltas).hasSize(2);
        assertThat(slow.instances).hasSize(20);
        assertThat(slowOne.isBehind()).isFalse();
    }

    @Test
    void resubscribingWithRevisionGetsOnlyMissedChanges() {
        for (int i = 0; i < 10; i++) {
            register("A", "i" + i);
        }
        Client client = new Client();
        Client other = new Client();
        subscribe("A", other);
        PushSubscription before = subscribe("A", client);
        engine.runOnce();
        before.close();
        register("A", "late");
        apply(new RegistryCommand.Cancel(RegistryTestData.key("A", "i3")));
        subscribe("A", client);
        engine.runOnce();
        assertThat(client.deltas.getLast().full()).isFalse();
        assertThat(client.deltas.getLast().put()).hasSize(1);
        assertThat(client.deltas.getLast().removed()).containsExactly("i3");
        assertThat(client.instances.values()).containsExactlyElementsOf(registered("A"));
    }

    @Test
    void equalSelectorsShareDeltaAndIgnoreUnselectedChanges() {
        List<Client> inZone = List.of(new Client(), new Client());
        inZone.forEach(client -> subscribe("A", zones("a", "b"), client));
        Client byVersion = new Client();
        subscribe("A", version("2"), byVersion);
        register("A", "one", "a", "1");
        runEngineLater();
        register("A", "two", "b", "2");
        runEngineLater();
        int told = inZone.getFirst().deltas.size();
        long revision = inZone.getFirst().revision;
        assertThat(inZone)
                .allSatisfy(
                        client -> {
                            assertThat(client.instances).containsOnlyKeys("one", "two");
                            assertThat(client.deltas.getLast())
                                    .isSameAs(inZone.getFirst().deltas.getLast());
                        });
        register("A", "three", "c", "2");
        runEngineLater();
        assertThat(byVersion.instances).containsOnlyKeys("two", "three");
        assertThat(inZone)
                .allSatisfy(
                        client -> {
                            assertThat(client.deltas).hasSize(told);
                            assertThat(client.revision).isEqualTo(revision);
                        });
        assertThat(engine.totals().behind()).isZero();
    }

    @Test
    void instancesLeavingOrEnteringSelectionAreRemovedOrAdded() {
        Client a = new Client();
        Client b = new Client();
        subscribe("A", zones("a"), a);
        subscribe("A", zones("b"), b);
        for (int i = 0; i < 10; i++) {
            register("A", "i" + i, i < 5 ? "a" : "b", "1");
        }
        runEngineLater();
        register("A", "i0", "b", "1");
        runEngineLater();
        assertThat(a.deltas.getLast().removed()).containsExactly("i0");
        assertThat(a.deltas.getLast().full()).isFalse();
        assertThat(b.deltas.getLast().put()).hasSize(1);
        assertThat(a.instances).hasSize(4).doesNotContainKey("i0");
        assertThat(b.instances).hasSize(6).containsKey("i0");
    }

    @Test
    void selectorChangeSendsFullUpdateWithoutLoweringRevision() {
        Client steady = new Client();
        subscribe("A", zones("a"), steady);
        register("A", "one", "a", "1");
        runEngineLater();
        long old = steady.revision;
        Client client = new Client();
        PushSubscription subscription = subscribe("A", client);
        for (int i = 0; i < 5; i++) {
            register("A", "b" + i, "b", "1");
            runEngineLater();
        }
        assertThat(client.revision).isGreaterThan(old);
        assertThat(subscription.select(zones("a"))).isTrue();
        runEngineLater();
        assertThat(client.deltas.getLast().full()).isTrue();
        assertThat(client.instances).containsOnlyKeys("one");
        register("A", "two", "a", "1");
        runEngineLater();
        assertThat(client.deltas.getLast().full()).isFalse();
        assertThat(client.instances).containsOnlyKeys("one", "two");
        assertThat(steady.instances).containsOnlyKeys("one", "two");
        assertThat(engine.totals().behind()).isZero();
    }

    @Test
    void resubscribingWithSelectorGetsMissedChangesEvenIfNeverPushed() {
        Client steady = new Client();
        subscribe("A", version("1"), steady);
        for (int i = 0; i < 10; i++) {
            register("A", "i" + i, "a", "1");
        }
        Client client = new Client();
        PushSubscription before = subscribe("A", version("1"), client);
        runEngineLater();
        before.close();
        register("A", "short", "a", "1");
        runEngineLater();
        register("A", "i3", "a", "2");
        runEngineLater();
        apply(new RegistryCommand.Cancel(RegistryTestData.key("A", "short")));
        runEngineLater();
        subscribe("A", version("1"), client);
        runEngineLater();
        assertThat(client.deltas.getLast().full()).isFalse();
        assertThat(client.deltas.getLast().put()).isEmpty();
        assertThat(client.deltas.getLast().removed()).containsExactly("i3");
        assertThat(client.instances).isEqualTo(steady.instances);
        assertThat(engine.totals().merged()).isEqualTo(1);
    }

    @Test
    void selectorsPerServiceAreLimited() {
        List<PushSubscription> all = new ArrayList<>();
        for (int i = 0; i < PushEngine.MAX_SELECTORS; i++) {
            all.add(subscribe("A", zones("z" + i), new Client()));
        }
        assertThat(engine.subscribe(NAMESPACE, "A", zones("more"), 0, "who", new Client()))
                .isNull();
        assertThat(all.getLast().select(zones("more"))).isFalse();
        assertThat(engine.totals().subscriptions()).isEqualTo(PushEngine.MAX_SELECTORS);
        all.forEach(PushSubscription::close);
        assertThat(engine.totals().subscriptions()).isZero();
        subscribe("A", zones("more"), new Client());
    }

    @Test
    void laggingSubscribersAreListedFirstWithTheirLag() {
        Client slow = new Client();
        PushSubscription behind = subscribe("A", slow);
        Client quick = new Client();
        subscribe("A", quick);
        subscribe("B", new Client());
        runEngineLater();
        slow.ready = false;
        register("A", "one");
        runEngineLater();
        register("A", "two");
        engine.runOnce();
        PushEngine.SubscriptionListing listed = engine.subscriptions(NAMESPACE, "", 2);
        assertThat(listed.slowest()).hasSize(2).startsWith(behind);
        assertThat(listed.subscriptions()).isEqualTo(3);
        assertThat(listed.behind()).isEqualTo(1);
        assertThat(engine.subscriptions(NAMESPACE, "B", 10).slowest()).hasSize(1);
        assertThat(Duration.ofNanos(behind.lagNanos())).isEqualTo(Duration.ofMillis(1_000));
        assertThat(behind.latestRevision()).isEqualTo(quick.revision);
        assertThat(behind.revision()).isLessThan(quick.revision);
        assertThat(Duration.ofNanos(engine.totals().lagNanos()))
                .isEqualTo(Duration.ofMillis(1_000));
        slow.ready = true;
        behind.onReady();
        engine.runOnce();
        assertThat(behind.lagNanos()).isZero();
    }

    private void runEngineLater() {
        engine.runOnce();
        advance(1_000);
    }

    @Test
    void rateLimitDelaysAndMergesButLosesNothing() {
        bytesPerSecond = 1_000;
        engine = engine();
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            clients.add(new Client());
            subscribe("A", clients.get(i));
        }
        long sent = 0;
        for (int ms = 0; ms < 200_000; ms += 10) {
            if (ms < 1_000) {
                register("A", "i" + ms);
            }
            engine.runOnce();
            advance(10);
            sent = engine.totals().bytes();
            // Allow for a burst of 100 ms, plus the one push that exceeds the available bytes.
            assertThat(sent).isLessThan(1_000L * (ms + 10) / 1_000 + 100 + 50 * 101 + 100);
        }
        assertThat(clients)
                .allSatisfy(
                        one ->
                                assertThat(one.instances.values())
                                        .containsExactlyElementsOf(registered("A")));
    }

    private static final List<String> ZONES = List.of("a", "b", "c");
    private static final List<String> VERSIONS = List.of("1", "2");

    private static InstanceSelector selector(SplittableRandom random) {
        return switch (random.nextInt(4)) {
            case 0 -> InstanceSelector.ALL;
            case 1 -> zones(ZONES.get(random.nextInt(3)));
            case 2 -> version(VERSIONS.get(random.nextInt(2)));
            default ->
                    InstanceSelector.of(
                            List.of("a", ZONES.get(random.nextInt(3))),
                            Map.of("version", VERSIONS.get(random.nextInt(2))));
        };
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void allSubscribersConvergeAfterRandomOperations(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        bytesPerSecond = seed % 2 == 0 ? 0 : 200_000;
        engine = engine();
        Map<Client, PushSubscription> open = new java.util.LinkedHashMap<>();
        List<String> services = List.of("A", "B", "C");
        Map<Client, String> of = new java.util.LinkedHashMap<>();
        Map<Client, InstanceSelector> by = new java.util.HashMap<>();
        for (int i = 0; i < 30; i++) {
            Client client = new Client();
            of.put(client, services.get(i % 3));
            by.put(client, selector(random));
        }
        List<Client> all = List.copyOf(of.keySet());
        for (int step = 0; step < 3_000; step++) {
            Client client = all.get(random.nextInt(all.size()));
            String service = services.get(random.nextInt(3));
            String id = "i" + random.nextInt(12);
            switch (random.nextInt(10)) {
                case 0, 1 ->
                        register(
                                service,
                                id,
                                ZONES.get(random.nextInt(3)),
                                VERSIONS.get(random.nextInt(2)));
                case 2, 3 -> apply(new RegistryCommand.Cancel(RegistryTestData.key(service, id)));
                case 4 -> {
                    PushSubscription held = open.remove(client);
                    if (held != null) {
                        held.close();
                    }
                }
                case 5 ->
                        open.computeIfAbsent(
                                client,
                                one -> subscribe(of.getOrDefault(one, ""), by.get(one), one));
                case 8 -> {
                    PushSubscription held = open.get(client);
                    if (held != null) {
                        InstanceSelector other = selector(random);
                        assertThat(held.select(other)).isTrue();
                        by.put(client, other);
                        client.reselected = true;
                    }
                }
                case 6 -> client.ready = false;
                case 7 -> {
                    client.ready = true;
                    PushSubscription held = open.get(client);
                    if (held != null) {
                        held.onReady();
                    }
                }
                default -> engine.runOnce();
            }
            advance(random.nextInt(30));
        }
        for (Client client : all) {
            client.ready = true;
            open.computeIfAbsent(
                            client, one -> subscribe(of.getOrDefault(one, ""), by.get(one), one))
                    .onReady();
        }
        for (int i = 0; i < 400; i++) {
            advance(100);
            engine.runOnce();
        }
        for (Client client : all) {
            assertThat(client.instances.values())
                    .containsExactlyElementsOf(
                            registered(of.getOrDefault(client, "")).stream()
                                    .filter(Objects.requireNonNull(by.get(client))::matches)
                                    .toList());
        }
        assertThat(engine.totals().behind()).isZero();
    }
}
