package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.EurekaServerProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Runs a node beside a real Spring Eureka server, as during a migration. An instance registered on
/// either one must be visible on both.
@LongTest
@Tag("registry")
class MigrationBridgeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LEASE_SECONDS = 3;

    /// Enough heartbeats to outlast a 3 s lease several times.
    private static final int MANY_HEARTBEATS = 20;

    @TempDir Path directory;
    private RecordingProxy toPeer;
    private RecordingProxy toNode;
    private NodeProcess node;
    private EurekaServerProcess peer;
    private EurekaTestClient nodeEureka;
    private EurekaTestClient peerEureka;
    private EurekaHeartbeatSender heartbeats;

    @BeforeEach
    void start() throws Exception {
        toPeer = new RecordingProxy();
        toNode = new RecordingProxy();
        peer = peerOn(ReservedPorts.reserve());
        toPeer.target(peer.eurekaUrl());
        peerEureka = new EurekaTestClient(peer.eurekaUrl());
        heartbeats = new EurekaHeartbeatSender();
        // An instance that was registered long before the migration.
        heartbeats.register(peerEureka, "LEGACY", "legacy-1", LEASE_SECONDS);
        node = NodeProcess.start(directory.resolve("node"), "eureka.peers=" + toPeer.eurekaUrl());
        toNode.target(node.eurekaUrl());
        nodeEureka = new EurekaTestClient(node.eurekaUrl());
        heartbeats.register(nodeEureka, "MOVED", "moved-1", LEASE_SECONDS);
    }

    @AfterEach
    void stop() {
        heartbeats.close();
        node.close();
        peer.close();
        toPeer.close();
        toNode.close();
    }

    private EurekaServerProcess peerOn(int port) {
        return EurekaServerProcess.startOn(
                port,
                JavaProcess.sameJava(),
                ExamplePaths.eurekaPeer(),
                directory.resolve("eureka.log"),
                "eureka.client.service-url.defaultZone=" + toNode.eurekaUrl(),
                "eureka.server.use-read-only-response-cache=false",
                // A fetch response built during a registration may be cached without that instance,
                // by default for three minutes.
                "eureka.server.response-cache-auto-expiration-in-seconds=1",
                "eureka.server.enable-self-preservation=false",
                "eureka.server.eviction-interval-timer-in-ms=500",
                // The default of 200 ms is too short on two busy cores.
                "eureka.server.peer-node-read-timeout-ms=5000");
    }

    private void awaitBothHave(String... ids) throws Exception {
        Set<String> expected = Set.of(ids);
        for (EurekaTestClient side : List.of(nodeEureka, peerEureka)) {
            try {
                Conditions.await(
                        side.url() + " to have " + expected,
                        TIMEOUT,
                        () -> side.ids().equals(expected));
            } catch (AssertionError late) {
                throw new AssertionError(
                        "%s; the node has %s, the peer %s; to the peer went, of moved-1: %s"
                                .formatted(
                                        late.getMessage(),
                                        nodeEureka.ids(),
                                        peerEureka.ids(),
                                        toPeer.actions("moved-1")),
                        late);
            }
        }
    }

    private void awaitStatus(String app, String id, String status) {
        for (EurekaTestClient side : Set.of(nodeEureka, peerEureka)) {
            Conditions.await(
                    id + " to be " + status + " at " + side.url(),
                    TIMEOUT,
                    () ->
                            TestHttp.get(side.url() + "apps/" + app + "/" + id)
                                    .body()
                                    .replace(" ", "")
                                    .contains("\"status\":\"" + status + "\""));
        }
    }

    private static int put(EurekaTestClient side, String path) throws Exception {
        return TestHttp.call("PUT", side.url() + path, "").status();
    }

    private static int delete(EurekaTestClient side, String path) throws Exception {
        return TestHttp.call("DELETE", side.url() + path, "").status();
    }

    private void awaitHeartbeats(RecordingProxy proxy, String id, int more) {
        long from = proxy.count(id, "Heartbeat");
        Conditions.await(
                more + " beats for " + id,
                TIMEOUT,
                () -> proxy.count(id, "Heartbeat") >= from + more);
    }

    @Test
    void instancesRegisteredOnEitherSideAreVisibleOnBoth() throws Exception {
        awaitBothHave("legacy-1", "moved-1");
        heartbeats.register(peerEureka, "LEGACY", "legacy-2", LEASE_SECONDS);
        heartbeats.register(nodeEureka, "MOVED", "moved-2", LEASE_SECONDS);
        awaitBothHave("legacy-1", "legacy-2", "moved-1", "moved-2");

        // Heartbeats forwarded by the other side keep replicated instances alive.
        awaitHeartbeats(toPeer, "moved-1", MANY_HEARTBEATS / 2);
        awaitHeartbeats(toNode, "legacy-1", MANY_HEARTBEATS / 2);
        awaitBothHave("legacy-1", "legacy-2", "moved-1", "moved-2");

        // An operator overrides statuses on each side, for instances of each side.
        assertThat(put(nodeEureka, "apps/LEGACY/legacy-1/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        awaitStatus("LEGACY", "legacy-1", "OUT_OF_SERVICE");
        assertThat(delete(nodeEureka, "apps/LEGACY/legacy-1/status?value=UP")).isEqualTo(200);
        awaitStatus("LEGACY", "legacy-1", "UP");
        assertThat(put(peerEureka, "apps/MOVED/moved-1/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        awaitStatus("MOVED", "moved-1", "OUT_OF_SERVICE");
        awaitHeartbeats(toPeer, "moved-1", MANY_HEARTBEATS / 4);
        awaitStatus("MOVED", "moved-1", "OUT_OF_SERVICE");
        assertThat(delete(peerEureka, "apps/MOVED/moved-1/status?value=UP")).isEqualTo(200);
        awaitStatus("MOVED", "moved-1", "UP");

        // Deregistration and lease expiry on each side.
        heartbeats.stop("legacy-2");
        assertThat(peerEureka.cancel("LEGACY", "legacy-2")).isEqualTo(200);
        heartbeats.stop("moved-2");
        assertThat(nodeEureka.cancel("MOVED", "moved-2")).isEqualTo(200);
        awaitBothHave("legacy-1", "moved-1");
        heartbeats.stop("legacy-1");
        awaitBothHave("moved-1");
        heartbeats.stop("moved-1");
        awaitBothHave();

        // No change was replicated back to its origin.
        assertThat(toPeer.actions("legacy-1"))
                .as("told to the peer of its own instance")
                .containsOnly("StatusUpdate", "DeleteStatusOverride");
        assertThat(toPeer.actions("legacy-2")).isEmpty();
        assertThat(toNode.actions("moved-1"))
                .as("told to the node of its own instance")
                .containsOnly("StatusUpdate", "DeleteStatusOverride");
        assertThat(toNode.actions("moved-2")).isEmpty();
        assertThat(toPeer.count("moved-1", "Register"))
                .as("registrations, not floods")
                .isLessThan(MANY_HEARTBEATS / 2);
    }

    @Test
    void killingEitherSideLosesNoInstances() throws Exception {
        awaitBothHave("legacy-1", "moved-1");

        node.kill();
        heartbeats.stop("legacy-1");
        heartbeats.stop("moved-1");
        heartbeats.register(peerEureka, "LEGACY", "legacy-1", LEASE_SECONDS);
        heartbeats.register(peerEureka, "LEGACY", "legacy-2", LEASE_SECONDS);
        node.restart();
        heartbeats.register(nodeEureka, "MOVED", "moved-1", LEASE_SECONDS);
        awaitBothHave("legacy-1", "legacy-2", "moved-1");

        // The peer loses its state when it is killed. The node keeps the instances that registered
        // with it.
        int port = peer.port();
        peer.process().kill();
        heartbeats.register(nodeEureka, "MOVED", "moved-2", LEASE_SECONDS);
        Conditions.await(
                "those that are registered here",
                TIMEOUT,
                () -> nodeEureka.ids().containsAll(Set.of("moved-1", "moved-2")));
        peer = peerOn(port);
        awaitBothHave("legacy-1", "legacy-2", "moved-1", "moved-2");
        assertThat(put(nodeEureka, "apps/MOVED/moved-2/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        awaitStatus("MOVED", "moved-2", "OUT_OF_SERVICE");
    }
}
