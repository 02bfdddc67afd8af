package io.mainstay.head.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.head.web.HttpEventLoops;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/// Tests the bridge against a scripted fake peer. `MigrationBridgeTest` uses a real Eureka server.
class EurekaPeerBridgeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private final MapRegistry registry = new MapRegistry();
    private final Vertx vertx = HttpEventLoops.start(1);
    private FakeEurekaServer peer;
    private EurekaPeerBridge peers;

    @BeforeEach
    void startPeer() throws Exception {
        peer = new FakeEurekaServer();
        peers = EurekaPeerBridge.none(registry);
    }

    @AfterEach
    void stop() {
        peers.close();
        peer.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private void startBridge() throws Exception {
        peers =
                EurekaPeerBridge.start(
                        List.of(peer.url()),
                        registry,
                        InstanceKey.DEFAULT_NAMESPACE,
                        RealPlatform.at(directory),
                        vertx);
        await().atMost(TIMEOUT).until(peers::isInSync);
    }

    private static InstanceKey key(String id) {
        return new InstanceKey(InstanceKey.DEFAULT_NAMESPACE, "ORDERS", id);
    }

    private static String instance(String id, long stamp, String overridden) {
        return """
        {"instanceId":"%s","hostName":"h","app":"ORDERS","ipAddr":"127.0.0.1","status":"UP",
         "overriddenStatus":"%s","port":{"$":8080,"@enabled":"true"},
         "dataCenterInfo":{"@class":"c","name":"MyOwn"},"lastDirtyTimestamp":"%d"}
        """
                .formatted(id, overridden, stamp);
    }

    private static InstanceRegistration registration(String id, long stamp) throws Exception {
        byte[] json = instance(id, stamp, "UNKNOWN").getBytes(StandardCharsets.UTF_8);
        return EurekaRegistrationMapper.toRegistration(
                EurekaJsonReader.readInstance(json),
                InstanceKey.DEFAULT_NAMESPACE,
                "ORDERS",
                false);
    }

    private void registerLocally(String id, long stamp) throws Exception {
        peers.outbound().register(registration(id, stamp), outcome -> {});
    }

    private void awaitReplicated(String... items) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(peer.received).contains(items));
    }

    @Test
    void peerInstancesAreImportedAndNotReplicatedBack() throws Exception {
        peer.applications = FakeEurekaServer.applications(instance("i1", 5, "OUT_OF_SERVICE"));
        registerLocally("own", 5);
        startBridge();
        RegisteredInstance copy = registry.instance(key("i1")).orElseThrow();
        assertThat(EurekaRegistrationMapper.isLocallyOwned(copy)).isFalse();
        assertThat(copy.status()).isEqualTo(ServiceInstanceStatus.OUT_OF_SERVICE);
        awaitReplicated("Register own");
        assertThat(peer.received).doesNotContain("Register i1");
        String basic =
                Base64.getEncoder()
                        .encodeToString("reader:pass word".getBytes(StandardCharsets.UTF_8));
        assertThat(peer.credentials).containsOnly("Basic " + basic);
    }

    @Test
    void instanceWithoutTimestampIsNotReplacedByItsOwnReplica() throws Exception {
        registerLocally("own", 0);
        RegisteredInstance own = registry.instance(key("own")).orElseThrow();
        peer.applications =
                FakeEurekaServer.applications(instance("own", own.registeredMs(), "UNKNOWN"));
        startBridge();
        assertThat(registry.instance(key("own"))).contains(own);
    }

    @Test
    void changesFromAPeerAreNotForwarded() throws Exception {
        startBridge();
        peers.inbound().register(registration("i1", 5), outcome -> {});
        peers.inbound().renew(key("i1"), 5);
        peers.inbound().override(key("i1"), ServiceInstanceStatus.DOWN, outcome -> {});
        peers.inbound().cancel(key("i1"), outcome -> {});
        registerLocally("last", 5);
        awaitReplicated("Register last");
        assertThat(peer.received).containsExactly("Register last");
    }

    @Test
    void registrationIsSentAfterPeerRejectsHeartbeat() throws Exception {
        registry.register(registration("i1", 5), outcome -> {});
        peer.applications = FakeEurekaServer.applications(instance("i1", 5, "UNKNOWN"));
        startBridge();
        peer.itemResponses = item -> item.startsWith("Heartbeat") ? "404" : "200";
        peers.outbound().renew(key("i1"), 5);
        awaitReplicated("Heartbeat i1", "Register i1");
    }

    @Test
    void newerPeerRegistrationIsAdopted() throws Exception {
        registry.register(registration("i1", 5), outcome -> {});
        peer.applications = FakeEurekaServer.applications(instance("i1", 5, "UNKNOWN"));
        startBridge();
        peer.itemResponses = item -> "409 " + instance("i1", 9, "OUT_OF_SERVICE");
        peers.outbound().renew(key("i1"), 5);
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> {
                            RegisteredInstance taken = registry.instance(key("i1")).orElseThrow();
                            assertThat(taken.ownerStampMs()).isEqualTo(9);
                            assertThat(taken.status())
                                    .isEqualTo(ServiceInstanceStatus.OUT_OF_SERVICE);
                        });
    }

    @Test
    void changesAreQueuedAndCoalescedWhilePeerIsDown() throws Exception {
        registerLocally("gone", 5);
        startBridge();
        awaitReplicated("Register gone");
        peer.status = 503;
        registerLocally("i1", 5);
        peers.outbound().override(key("i1"), ServiceInstanceStatus.DOWN, outcome -> {});
        peers.outbound().clearOverride(key("i1"), ServiceInstanceStatus.UP, outcome -> {});
        peers.outbound().cancel(key("gone"), outcome -> {});
        await().atMost(TIMEOUT).until(() -> !peers.isInSync());
        peer.applications = FakeEurekaServer.applications(instance("gone", 5, "UNKNOWN"));
        peer.received.clear();
        peer.status = 200;
        awaitReplicated("Cancel gone", "DeleteStatusOverride i1", "Register i1");
        assertThat(peer.received).hasSize(3);
        assertThat(registry.instance(key("gone"))).isEmpty();
    }

    @Test
    void cancelledInstanceSurvivesIfReRegisteredAtPeer() throws Exception {
        registerLocally("i1", 5);
        startBridge();
        awaitReplicated("Register i1");
        peer.status = 503;
        peers.outbound().cancel(key("i1"), outcome -> {});
        await().atMost(TIMEOUT).until(() -> !peers.isInSync());
        peer.applications = FakeEurekaServer.applications(instance("i1", 6, "UNKNOWN"));
        peer.received.clear();
        peer.status = 200;
        await().atMost(TIMEOUT).until(() -> registry.instance(key("i1")).isPresent());
        registerLocally("last", 5);
        awaitReplicated("Register last");
        assertThat(peer.received).doesNotContain("Cancel i1");
    }

    @Test
    void expiredInstanceIsCancelledAtPeer() throws Exception {
        registerLocally("i1", 5);
        startBridge();
        awaitReplicated("Register i1");
        registry.cancel(key("i1"), outcome -> {});
        awaitReplicated("Cancel i1");
    }

    @Test
    void burstIsBatchedAndRegistrationsReplaceHeartbeats() throws Exception {
        startBridge();
        peer.status = 503;
        registerLocally("i0", 5);
        await().atMost(TIMEOUT).until(() -> !peers.isInSync());
        for (int i = 0; i < 1_000; i++) {
            registerLocally("i" + i, 5);
            peers.outbound().renew(key("i" + i), 5);
        }
        peer.status = 200;
        await().atMost(TIMEOUT).until(() -> peer.received.size() >= 1_000);
        assertThat(peer.received).doesNotHaveDuplicates().hasSize(1_000);
        assertThat(peer.received).allMatch(item -> item.startsWith("Register"));
        assertThat(peer.batchSizes).allMatch(size -> size <= 250);
    }

    @Test
    void invalidUrlIsRejectedWithoutLeakingCredentials() {
        for (String url : List.of("ftp://u:secret@h/", "http:///eureka", "http://u:secret@h h/")) {
            assertThatThrownBy(() -> EurekaPeerBridge.parseUrl(url))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("eureka.peers")
                    .hasMessageNotContaining("secret");
        }
        assertThat(EurekaPeerBridge.parseUrl("https://u:secret@host/eureka").toString())
                .isEqualTo("https://host:443/eureka/");
    }
}
