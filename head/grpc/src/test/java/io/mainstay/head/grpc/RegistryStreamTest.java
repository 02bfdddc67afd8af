package io.mainstay.head.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.mainstay.access.api.Role;
import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Drain;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.Selector;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.SessionKey;
import io.mainstay.registry.v1.Update;
import io.mainstay.registry.v1.Welcome;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

class RegistryStreamTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir private Path directory;
    private GrpcFixture node;

    @BeforeEach
    void open() throws Exception {
        node = new GrpcFixture(directory);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private GrpcRegistryTestClient client() {
        return new GrpcRegistryTestClient(node.port());
    }

    private boolean isRegistered(String service, String id) {
        var view = node.registry.view("default").service(service);
        return view != null
                && view.instances().stream().anyMatch(one -> one.key().instanceId().equals(id));
    }

    @Test
    void registrationsArePushedToSubscribersAsDeltas() throws Exception {
        try (GrpcRegistryTestClient owner = client();
                GrpcRegistryTestClient watcher = client()) {
            owner.hello("owner");
            watcher.hello("watcher");
            watcher.subscribe("orders", 0);
            assertThat(watcher.update().getFull()).isTrue();
            assertThat(watcher.instances).isEmpty();
            assertThat(owner.register("orders", "a").getCode()).isEqualTo(Result.Code.DONE);
            watcher.awaitInstances(all -> all.containsKey("a"));
            for (int i = 0; i < 20; i++) {
                owner.register("orders", "i" + i);
            }
            watcher.awaitInstances(all -> all.size() == 21);
            owner.send(
                    ClientFrame.newBuilder()
                            .setCancel(
                                    io.mainstay.registry.v1.Cancel.newBuilder()
                                            .setRequestId(99)
                                            .setService("ORDERS")
                                            .setInstanceId("i3")));
            while (watcher.instances.containsKey("i3")) {
                Update last = watcher.update();
                assertThat(last.getFull()).isFalse();
            }
            assertThat(watcher.instances).hasSize(20);
            assertThat(watcher.instances.get("a"))
                    .satisfies(
                            one -> {
                                assertThat(one.getService()).isEqualTo("ORDERS");
                                assertThat(one.getIp()).isEqualTo("127.0.0.1");
                                assertThat(one.getWeight()).isEqualTo(100);
                                assertThat(one.getMetadataMap()).containsEntry("version", "1");
                            });
        }
    }

    @Test
    void aFullPoolRejectsTheSeventeenthSubscriptionAndKeepsTheStream() throws Exception {
        MemoryPool pool = node.memory.pool(PoolKind.REGISTRY_SUBSCRIPTIONS);
        try (MemoryAccount others = new MemoryAccount(pool);
                GrpcRegistryTestClient watcher = client()) {
            others.add(pool.limitBytes());
            watcher.hello(Hello.newBuilder().setClientId("watcher").setRetriesSubscriptions(true));
            subscribeToServices(watcher, 16);

            watcher.subscribe("one-more", 0);

            var rejection =
                    watcher.next(
                            ServerFrame::hasSubscriptionRejected,
                            ServerFrame::getSubscriptionRejected);
            assertThat(rejection.getService()).isEqualTo("ONE-MORE");
            assertThat(rejection.getMessage()).contains("registry-subscriptions");
            assertThat(watcher.register("orders", "a").getCode()).isEqualTo(Result.Code.DONE);
            others.releaseAll();
            watcher.subscribe("one-more", 0);
            assertThat(watcher.update().getService()).isEqualTo("ONE-MORE");
        }
    }

    @Test
    void aClientThatCannotRetryMayExceedThePoolsLimitByAQuarter() throws Exception {
        MemoryPool pool = node.memory.pool(PoolKind.REGISTRY_SUBSCRIPTIONS);
        try (MemoryAccount others = new MemoryAccount(pool);
                GrpcRegistryTestClient watcher = client()) {
            others.add(pool.limitBytes());
            watcher.hello("watcher");
            subscribeToServices(watcher, 40);
            others.add(pool.limitBytes() / 4);

            watcher.subscribe("one-more", 0);

            assertThat(watcher.status().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(watcher.status().getDescription()).contains("registry-subscriptions");
            try (GrpcRegistryTestClient small = client()) {
                small.hello("small");
                subscribeToServices(small, 16);
            }
        }
    }

    private static void subscribeToServices(GrpcRegistryTestClient client, int count)
            throws Exception {
        for (int i = 0; i < count; i++) {
            client.subscribe("service-" + i, 0);
            assertThat(client.update().getFull()).isTrue();
        }
    }

    @Test
    void disconnectEvictsAfterGracePeriodUnlessClientResumes() throws Exception {
        Welcome first;
        long revision;
        try (GrpcRegistryTestClient owner = client()) {
            first = owner.hello(Hello.newBuilder().setClientId("owner").setGraceMs(60_000));
            owner.register("orders", "a");
            owner.subscribe("orders", 0);
            owner.update();
            revision = owner.revision;
        }
        Hello.Builder again =
                Hello.newBuilder()
                        .setClientId("owner")
                        .setClusterId(first.getClusterId())
                        .setResume(first.getSession());
        try (GrpcRegistryTestClient thief = client()) {
            SessionKey guessed = first.getSession().toBuilder().setSecret("guessed").build();
            assertThat(
                            thief.hello(Hello.newBuilder().setClientId("owner").setResume(guessed))
                                    .getResumed())
                    .isFalse();
        }
        try (GrpcRegistryTestClient back = client()) {
            Welcome second = back.hello(again);
            assertThat(second.getResumed()).isTrue();
            assertThat(second.getGraceMs()).isEqualTo(60_000);
            back.revision = revision;
            back.subscribe("orders", revision);
            Update standing = back.update();
            assertThat(standing.getFull()).isFalse();
            assertThat(standing.getPutList()).isEmpty();
            assertThat(isRegistered("ORDERS", "a")).isTrue();
        }
        try (GrpcRegistryTestClient short2 = client();
                GrpcRegistryTestClient watcher = client()) {
            short2.hello(Hello.newBuilder().setClientId("other").setGraceMs(0));
            short2.register("orders", "b");
            watcher.hello("watcher");
            watcher.subscribe("orders", 0);
            watcher.awaitInstances(all -> all.containsKey("b"));
            short2.close();
            watcher.awaitInstances(all -> !all.containsKey("b"));
            assertThat(watcher.instances).containsKey("a");
        }
    }

    @Test
    void drainingClientIsOutOfServiceThenEvictedWithoutGracePeriod() throws Exception {
        try (GrpcRegistryTestClient owner = client();
                GrpcRegistryTestClient watcher = client()) {
            owner.hello(Hello.newBuilder().setClientId("owner").setGraceMs(60_000));
            owner.register("orders", "a");
            watcher.hello("watcher");
            watcher.subscribe("orders", 0);
            watcher.awaitInstances(all -> all.containsKey("a"));
            owner.send(ClientFrame.newBuilder().setDrain(Drain.newBuilder().setRequestId(5)));
            watcher.awaitInstances(
                    all ->
                            all.get("a").getStatus()
                                    == io.mainstay.registry.v1.Status.OUT_OF_SERVICE);
            owner.halfClose();
            watcher.awaitInstances(all -> all.isEmpty());
        }
    }

    @Test
    void drainIsCompleteWhenAcknowledged() throws Exception {
        try (GrpcRegistryTestClient owner = client()) {
            owner.hello("owner");
            for (int i = 0; i < 20; i++) {
                owner.register("orders", "i" + i);
            }
            owner.send(ClientFrame.newBuilder().setDrain(Drain.newBuilder().setRequestId(5_000)));
            Result drained =
                    owner.next(
                            frame -> frame.hasResult() && frame.getResult().getRequestId() == 5_000,
                            ServerFrame::getResult);
            var service = node.registry.view("default").service("ORDERS");
            assertThat(drained.getCode()).isEqualTo(Result.Code.DONE);
            assertThat(drained.getRevision()).isEqualTo(service.revision());
            assertThat(service.instances())
                    .hasSize(20)
                    .allMatch(one -> one.status() == ServiceInstanceStatus.OUT_OF_SERVICE);
        }
    }

    @Test
    void defaultLeaseIsFiveSeconds() throws Exception {
        try (GrpcRegistryTestClient client = client()) {
            client.send(frame(Hello.newBuilder().setClientId("x")));
            assertThat(client.next(ServerFrame::hasWelcome, ServerFrame::getWelcome).getLeaseMs())
                    .isEqualTo(5_000);
        }
    }

    @Test
    void expiredLeaseIsReportedOnNextFrame() throws Exception {
        try (GrpcRegistryTestClient owner = client()) {
            owner.hello(
                    Hello.newBuilder().setClientId("owner").setBeatIntervalMs(100).setLeaseMs(300));
            owner.register("orders", "a");
            await().atMost(TIMEOUT).until(() -> !isRegistered("ORDERS", "a"));
            owner.heartbeat();
            assertThat(owner.next(ServerFrame::hasLost, ServerFrame::getLost).getInstancesList())
                    .singleElement()
                    .satisfies(lost -> assertThat(lost.getInstanceId()).isEqualTo("a"));
        }
    }

    @Test
    void pipelinedRegistrationsAreNotReportedAsLost() throws Exception {
        try (GrpcRegistryTestClient owner = client()) {
            owner.hello("owner");
            for (int i = 0; i < 50; i++) {
                owner.send(GrpcRegistryTestClient.registration("orders", "i" + i, 1_000 + i));
            }
            for (int i = 0; i < 50; i++) {
                ServerFrame frame = owner.next(any -> true, any -> any);
                assertThat(frame.getResult().getCode()).isEqualTo(Result.Code.DONE);
            }
        }
    }

    @Test
    void rejectedRegistrationIsNotReportedAsLost() throws Exception {
        try (GrpcRegistryTestClient owner = client()) {
            owner.hello("owner");
            assertThat(owner.register("orders", "x".repeat(10_000)).getCode())
                    .isEqualTo(Result.Code.INVALID);
            owner.heartbeat();
            assertThat(owner.register("orders", "a").getCode()).isEqualTo(Result.Code.DONE);
            assertThat(owner.hasPending(ServerFrame::hasLost)).isFalse();
        }
    }

    @Test
    void repeatedRegistrationsDoNotCountAgainstInstanceLimit() throws Exception {
        try (GrpcRegistryTestClient owner = client()) {
            owner.hello("owner");
            for (int i = 0; i <= GrpcLimits.MAX_INSTANCES; i++) {
                assertThat(owner.register("orders", "a").getCode()).isEqualTo(Result.Code.DONE);
            }
        }
    }

    @Test
    void identicalRegistrationFromNewSessionChangesNothing() throws Exception {
        long revision;
        try (GrpcRegistryTestClient owner = client()) {
            owner.hello(Hello.newBuilder().setClientId("owner").setGraceMs(60_000));
            revision = owner.register("orders", "a").getRevision();
        }
        try (GrpcRegistryTestClient owner = client()) {
            assertThat(owner.hello("owner").getResumed()).isFalse();
            assertThat(owner.register("orders", "a").getRevision()).isEqualTo(revision);
        }
    }

    @Test
    void lateChangeFromAnAbandonedStreamDoesNotReplaceANewerOne() throws Exception {
        try (GrpcRegistryTestClient abandoned = client();
                GrpcRegistryTestClient current = client();
                GrpcRegistryTestClient successor = client()) {
            abandoned.hello("owner");
            current.hello("owner");
            successor.hello("another process");
            assertThat(zoneAfterRegistering(abandoned, "first", 100)).isEqualTo("first");
            assertThat(zoneAfterRegistering(current, "first", 300)).isEqualTo("first");

            assertThat(zoneAfterRegistering(abandoned, "late", 200)).isEqualTo("first");

            assertThat(zoneAfterRegistering(current, "newer", 400)).isEqualTo("newer");
            assertThat(zoneAfterRegistering(successor, "slow clock", 50)).isEqualTo("slow clock");
        }
    }

    @Test
    void lateFramesOfAnAbandonedStreamUndoNeitherADrainNorARegistration() throws Exception {
        InstanceKey key = new InstanceKey("default", "ORDERS", "a");
        try (GrpcRegistryTestClient abandoned = client();
                GrpcRegistryTestClient current = client()) {
            abandoned.hello("owner");
            current.hello("owner");
            zoneAfterRegistering(current, "east", 20);

            awaitDone(abandoned, cancelAt(10));
            assertThat(node.registry.instance(key)).isPresent();

            ClientFrame.Builder drain = ClientFrame.newBuilder();
            drain.getDrainBuilder().setChangedAtMs(30);
            awaitDone(current, drain);
            zoneAfterRegistering(abandoned, "east", 20);
            assertThat(node.registry.instance(key).orElseThrow().status())
                    .isEqualTo(ServiceInstanceStatus.OUT_OF_SERVICE);

            awaitDone(current, cancelAt(40));
            assertThat(node.registry.instance(key)).isEmpty();
        }
    }

    @Test
    void lateRegistrationDoesNotRestoreACancelledOrDrainedInstance() throws Exception {
        InstanceKey key = new InstanceKey("default", "ORDERS", "a");
        try (GrpcRegistryTestClient abandoned = client();
                GrpcRegistryTestClient current = client()) {
            abandoned.hello("owner");
            current.hello("owner");
            zoneAfterRegistering(current, "east", 10);
            awaitDone(current, cancelAt(20));
            assertThat(registerAt(abandoned, "east", 10)).isNotEqualTo(Result.Code.DONE);

            zoneAfterRegistering(current, "east", 30);
            ClientFrame.Builder drain = ClientFrame.newBuilder();
            drain.getDrainBuilder().setChangedAtMs(40);
            awaitDone(current, drain);
            current.halfClose();
            await().until(() -> node.registry.instance(key).isEmpty());
            assertThat(registerAt(abandoned, "east", 30)).isNotEqualTo(Result.Code.DONE);
            assertThat(node.registry.instance(key)).isEmpty();
        }
    }

    private static ClientFrame.Builder cancelAt(long changedAtMs) {
        ClientFrame.Builder frame = ClientFrame.newBuilder();
        frame.getCancelBuilder()
                .setService("orders")
                .setInstanceId("a")
                .setChangedAtMs(changedAtMs);
        return frame;
    }

    private static void awaitDone(GrpcRegistryTestClient client, ClientFrame.Builder frame)
            throws Exception {
        client.send(frame);
        assertThat(client.next(ServerFrame::hasResult, ServerFrame::getResult).getCode())
                .isEqualTo(Result.Code.DONE);
    }

    private static Result.Code registerAt(
            GrpcRegistryTestClient client, String zone, long changedAtMs) throws Exception {
        ClientFrame.Builder frame =
                GrpcRegistryTestClient.registration("orders", "a", zone, Map.of(), changedAtMs);
        frame.getRegisterBuilder().setChangedAtMs(changedAtMs);
        client.send(frame);
        return client.next(ServerFrame::hasResult, ServerFrame::getResult).getCode();
    }

    private String zoneAfterRegistering(
            GrpcRegistryTestClient client, String zone, long changedAtMs) throws Exception {
        assertThat(registerAt(client, zone, changedAtMs)).isEqualTo(Result.Code.DONE);
        return node.registry
                .instance(new InstanceKey("default", "ORDERS", "a"))
                .orElseThrow()
                .zone();
    }

    @Test
    void slowClientDoesNotAffectOthersAndGetsMergedUpdate() throws Exception {
        try (GrpcRegistryTestClient lazy = new GrpcRegistryTestClient(node.port(), "", false);
                GrpcRegistryTestClient owner = client();
                GrpcRegistryTestClient watcher = client()) {
            lazy.hello("lazy");
            lazy.subscribe("orders", 0);
            owner.hello("owner");
            watcher.hello("watcher");
            watcher.subscribe("orders", 0);
            for (int i = 0; i < 300; i++) {
                owner.register("orders", "i" + i + "-" + "x".repeat(900));
            }
            watcher.awaitInstances(all -> all.size() == 300);
            lazy.read(10_000);
            lazy.awaitInstances(all -> all.size() == 300);
        }
    }

    @Test
    void selectorFiltersByZoneAndLabelAndCanBeReplaced() throws Exception {
        Selector.Builder zoneA = Selector.newBuilder().addZones("a").putLabels("colour", "red");
        try (GrpcRegistryTestClient owner = client();
                GrpcRegistryTestClient watcher = client();
                GrpcRegistryTestClient other = client()) {
            owner.hello("owner");
            watcher.hello("watcher");
            watcher.select("orders", 0, zoneA);
            watcher.update();
            owner.register("orders", "b", "b", Map.of("colour", "red"));
            owner.register("orders", "grey", "a", Map.of());
            owner.register("orders", "a", "a", Map.of("colour", "red"));
            watcher.awaitInstances(all -> all.containsKey("a"));
            assertThat(watcher.instances).containsOnlyKeys("a");
            assertThat(watcher.instances.get("a").getLabelsMap()).containsEntry("colour", "red");
            // The instance now has another colour, so subscribers that select red see it removed.
            owner.register("orders", "a", "a", Map.of("colour", "blue"));
            watcher.awaitInstances(all -> all.isEmpty());
            // Metadata is matched if there is no such label.
            other.hello("other");
            other.select("orders", 0, Selector.newBuilder().putLabels("version", "1"));
            other.awaitInstances(all -> all.size() == 3);
            watcher.select("orders", 0, Selector.newBuilder().addZones("b"));
            watcher.awaitInstances(all -> all.containsKey("b"));
            assertThat(watcher.instances).containsOnlyKeys("b");
            long revision = other.revision;
            other.close();
            owner.register("orders", "late", "c", Map.of());
            try (GrpcRegistryTestClient back = client()) {
                Welcome welcome = back.hello("back");
                assertThat(welcome.getClusterId()).isNotEmpty();
                back.select("orders", revision, Selector.newBuilder().putLabels("version", "1"));
                back.awaitInstances(all -> all.size() == 4);
            }
        }
    }

    @Test
    void aSelectorHasLimits() throws Exception {
        Selector.Builder zones = Selector.newBuilder();
        for (int i = 0; i < 101; i++) {
            zones.addZones("z" + i);
        }
        assertSelectorRejected("number of zones is 101; the allowed range is 0 to 100", zones);
        assertSelectorRejected(
                "zone has 300 characters; at most 256",
                Selector.newBuilder().addZones("z".repeat(300)));
        assertSelectorRejected(
                "size of the labels in bytes is 5001; the allowed range is 0 to 4096",
                Selector.newBuilder().putLabels("x", "y".repeat(5_000)));
        assertSelectorRejected("control character", Selector.newBuilder().addZones("a\u0001"));
    }

    private void assertSelectorRejected(String message, Selector.Builder selector)
            throws Exception {
        assertRejected(
                Status.Code.INVALID_ARGUMENT,
                message,
                client -> {
                    client.hello("x");
                    client.select("orders", 0, selector);
                });
    }

    @Test
    void credentialsAndRolesMatchOtherPorts() throws Exception {
        user("root", Role.ADMIN);
        user("shop", Role.SERVICE);
        user("eyes", Role.VIEWER);
        try (GrpcRegistryTestClient nobody = client();
                GrpcRegistryTestClient wrong =
                        new GrpcRegistryTestClient(
                                node.port(), basic("shop", "wrong password"), true);
                GrpcRegistryTestClient shop =
                        new GrpcRegistryTestClient(node.port(), basic("shop", "a password"), true);
                GrpcRegistryTestClient eyes =
                        new GrpcRegistryTestClient(
                                node.port(), basic("eyes", "a password"), true)) {
            nobody.send(ClientFrame.newBuilder().setHello(Hello.newBuilder().setClientId("x")));
            assertThat(nobody.status().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            wrong.send(ClientFrame.newBuilder().setHello(Hello.newBuilder().setClientId("x")));
            assertThat(wrong.status().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            shop.hello("shop");
            assertThat(shop.register("orders", "a").getCode()).isEqualTo(Result.Code.DONE);
            eyes.hello("eyes");
            eyes.subscribe("orders", 0);
            eyes.awaitInstances(all -> all.containsKey("a"));
            eyes.send(
                    ClientFrame.newBuilder()
                            .setRegister(io.mainstay.registry.v1.Register.getDefaultInstance()));
            assertThat(eyes.status().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    @Test
    void namespacesAreIsolatedAndRestrictionsEnforced() throws Exception {
        try (GrpcRegistryTestClient a = client();
                GrpcRegistryTestClient b = client()) {
            a.hello(Hello.newBuilder().setClientId("a").setNamespace("team-a"));
            b.hello(Hello.newBuilder().setClientId("b").setNamespace("team-b"));
            a.register("orders", "one");
            b.subscribe("orders", 0);
            b.update();
            assertThat(b.instances).isEmpty();
            assertThat(node.registry.view("team-a").services()).containsOnlyKeys("ORDERS");
        }
        user("root", Role.ADMIN);
        CompletableFuture<io.mainstay.common.Result<Long>> done = new CompletableFuture<>();
        node.access.putUser("ann", Role.SERVICE, List.of("team-a"), "a password", done::complete);
        assertThat(done.get(60, TimeUnit.SECONDS).isApplied()).isTrue();
        try (GrpcRegistryTestClient own =
                        new GrpcRegistryTestClient(node.port(), basic("ann", "a password"), true);
                GrpcRegistryTestClient other =
                        new GrpcRegistryTestClient(node.port(), basic("ann", "a password"), true)) {
            own.hello(Hello.newBuilder().setClientId("a").setNamespace("team-a"));
            other.send(frame(Hello.newBuilder().setClientId("a").setNamespace("team-b")));
            assertThat(other.status().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(other.status().getDescription()).contains("allowed: team-a");
        }
    }

    @Test
    void streamIsClosedWhenUserLosesAccess() throws Exception {
        try (GrpcRegistryTestClient before = client()) {
            before.hello("before");
            user("root", Role.ADMIN);
            assertClosedWith(before, Status.Code.UNAUTHENTICATED, "no longer valid");
        }
        for (String name : List.of("removed", "password", "bound", "reader", "steady")) {
            user(name, Role.SERVICE);
        }
        String token = node.access.newToken();
        applyChange(done -> node.access.putToken("steady", "ci", token, done));
        try (GrpcRegistryTestClient removed = as("removed");
                GrpcRegistryTestClient password = as("password");
                GrpcRegistryTestClient bound = as("bound");
                GrpcRegistryTestClient reader = as("reader");
                GrpcRegistryTestClient steady = as("steady");
                GrpcRegistryTestClient byToken =
                        new GrpcRegistryTestClient(node.port(), "Bearer " + token, true)) {
            for (GrpcRegistryTestClient each : List.of(removed, password, bound, steady, byToken)) {
                each.hello("client");
            }
            Welcome reading =
                    reader.hello(Hello.newBuilder().setClientId("reader").setGraceMs(60_000));
            assertThat(reader.register("orders", "r").getCode()).isEqualTo(Result.Code.DONE);
            applyChange(done -> node.access.removeUser("removed", done));
            assertClosedWith(removed, Status.Code.UNAUTHENTICATED, "no longer valid");
            applyChange(done -> node.access.changePassword("password", "another password", done));
            assertClosedWith(password, Status.Code.UNAUTHENTICATED, "no longer valid");
            applyChange(done -> node.access.changeNamespaces("bound", List.of("team-a"), done));
            assertClosedWith(bound, Status.Code.PERMISSION_DENIED, "allowed: team-a");
            applyChange(done -> node.access.changeRole("reader", Role.VIEWER, done));
            assertClosedWith(reader, Status.Code.PERMISSION_DENIED, "now has read-only access");
            applyChange(done -> node.access.removeToken("steady", "ci", done));
            assertClosedWith(byToken, Status.Code.UNAUTHENTICATED, "no longer valid");
            // Resuming the session does not restore the permission to register.
            try (GrpcRegistryTestClient again = as("reader")) {
                Hello.Builder hello =
                        Hello.newBuilder().setClientId("reader").setResume(reading.getSession());
                assertThat(again.hello(hello).getResumed()).isFalse();
            }
            // Streams of other users are unaffected.
            assertThat(steady.register("orders", "s").getCode()).isEqualTo(Result.Code.DONE);
        }
    }

    private GrpcRegistryTestClient as(String user) {
        return new GrpcRegistryTestClient(node.port(), basic(user, "a password"), true);
    }

    private static void assertClosedWith(
            GrpcRegistryTestClient client, Status.Code code, String message) throws Exception {
        assertThat(client.status().getCode()).isEqualTo(code);
        assertThat("" + client.status().getDescription()).contains(message);
    }

    private static void applyChange(Consumer<Consumer<io.mainstay.common.Result<Long>>> change)
            throws Exception {
        CompletableFuture<io.mainstay.common.Result<Long>> done = new CompletableFuture<>();
        change.accept(done::complete);
        assertThat(done.get(60, TimeUnit.SECONDS).isApplied()).isTrue();
    }

    private void user(String name, Role role) throws Exception {
        CompletableFuture<io.mainstay.common.Result<Long>> done = new CompletableFuture<>();
        node.access.putUser(name, role, "a password", done::complete);
        assertThat(done.get(60, TimeUnit.SECONDS).isApplied()).isTrue();
    }

    private static String basic(String user, String password) {
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    @Test
    void badInputClosesOnlyItsStreamWithMessage() throws Exception {
        try (GrpcRegistryTestClient good = client()) {
            good.hello("good");
            good.register("orders", "a");
            assertRejected(
                    Status.Code.INVALID_ARGUMENT, "first frame", client -> client.heartbeat());
            assertRejected(
                    Status.Code.INVALID_ARGUMENT,
                    "client_id must have 1 to 128",
                    client -> client.send(frame(Hello.newBuilder())));
            assertRejected(
                    Status.Code.INVALID_ARGUMENT,
                    "lease_ms is 50; the allowed range is 1000 to",
                    client ->
                            client.send(frame(Hello.newBuilder().setClientId("x").setLeaseMs(50))));
            assertRejected(
                    Status.Code.INVALID_ARGUMENT,
                    "beat_interval_ms is 4294967295",
                    client ->
                            client.send(
                                    frame(
                                            Hello.newBuilder()
                                                    .setClientId("x")
                                                    .setBeatIntervalMs(-1))));
            assertRejected(
                    Status.Code.INVALID_ARGUMENT,
                    "type that this node does not support",
                    client -> {
                        client.send(frame(Hello.newBuilder().setClientId("x")));
                        client.send(ClientFrame.newBuilder());
                    });
            assertRejected(
                    Status.Code.RESOURCE_EXHAUSTED,
                    "at most 1000 services",
                    client -> {
                        client.send(frame(Hello.newBuilder().setClientId("x")));
                        for (int i = 0; i <= GrpcLimits.MAX_SUBSCRIPTIONS; i++) {
                            client.subscribe("s" + i, 0);
                        }
                    });
            assertRejected(
                    Status.Code.RESOURCE_EXHAUSTED,
                    "first frame has more than",
                    client ->
                            client.send(frame(Hello.newBuilder().setClientId("x".repeat(20_000)))));
            try (GrpcRegistryTestClient large = client()) {
                large.send(frame(Hello.newBuilder().setClientId("x".repeat(600_000))));
                // The gRPC library rejects the frame before the head sees it.
                assertThat(large.status().getCode())
                        .isIn(Status.Code.RESOURCE_EXHAUSTED, Status.Code.CANCELLED);
            }
            Result bad = good.register("orders", "a\u0001b");
            assertThat(bad.getCode()).isEqualTo(Result.Code.INVALID);
            assertThat(bad.getMessage()).contains("control character");
            assertThat(good.register("orders", "b").getCode()).isEqualTo(Result.Code.DONE);
        }
    }

    private static ClientFrame.Builder frame(Hello.Builder hello) {
        return ClientFrame.newBuilder().setHello(hello);
    }

    private interface BadInput {
        void send(GrpcRegistryTestClient client) throws Exception;
    }

    private void assertRejected(Status.Code code, String message, BadInput bad) throws Exception {
        try (GrpcRegistryTestClient client = client()) {
            bad.send(client);
            assertThat(client.status().getCode()).isEqualTo(code);
            assertThat("" + client.status().getDescription()).contains(message);
        }
    }

    @Test
    void clientsPerNodeAreLimited() throws Exception {
        List<GrpcRegistryTestClient> all = new java.util.ArrayList<>();
        try {
            for (int i = 0; i < GrpcFixture.MAX_SESSIONS; i++) {
                GrpcRegistryTestClient one = client();
                all.add(one);
                one.hello("c" + i);
            }
            GrpcRegistryTestClient more = client();
            all.add(more);
            more.send(frame(Hello.newBuilder().setClientId("more")));
            assertThat(more.status().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        } finally {
            for (GrpcRegistryTestClient one : all) {
                one.close();
            }
        }
    }
}
