package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.InstanceStatus;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Selector;
import io.mainstay.client.Subscription;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.FaultProxy;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Tests that Eureka and the streaming protocol share one registry: an instance registered over
/// either one, and each change to it, is visible over both.
@Tag("registry")
class BothProtocolsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LONG_LEASE_SECONDS = 600;

    @TempDir static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static TestNode node;

    @SuppressWarnings("NullAway.Init")
    private EurekaTestClient eureka;

    @SuppressWarnings("NullAway.Init")
    private MainstayClient watcher;

    @SuppressWarnings("NullAway.Init")
    private Subscription orders;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(directory);
    }

    @AfterAll
    static void tearDown() {
        node.close();
    }

    @BeforeEach
    void watch() {
        eureka = new EurekaTestClient(node.eurekaUrl());
        watcher = client(node.grpcPort());
        orders = watcher.subscribe("orders");
    }

    @AfterEach
    void clear() throws Exception {
        watcher.close();
        eureka.cancelAll();
        Conditions.await(
                "no stream", TIMEOUT, () -> metrics().contains("mainstay_push_streams 0.0"));
    }

    private static String metrics() throws Exception {
        return TestHttp.get(node.httpUrl() + "/metrics").body();
    }

    private static MainstayClient client(int port) {
        return MainstayClient.connect(
                ClientOptions.builder()
                        .addresses("127.0.0.1:" + port)
                        .grace(Duration.ofMillis(200))
                        .build());
    }

    @Test
    void streamsSeeTheLifecycleOfAEurekaInstance() throws Exception {
        Subscription zoneA = watcher.subscribe("orders", Selector.zone("a"));
        assertThat(eureka.register("ORDERS", "e-1", LONG_LEASE_SECONDS)).isEqualTo(204);
        awaitStream("e-1", InstanceStatus.UP);
        Instance notified = streamedInstance("e-1");
        assertThat(notified.host()).isEqualTo("127.0.0.1");
        assertThat(notified.port()).isEqualTo(8080);
        // Eureka takes the zone from the metadata.
        assertThat(notified.zone()).isEqualTo("a");
        assertThat(notified.metadata()).containsEntry("zone", "a");
        Conditions.await("the selection", TIMEOUT, () -> zoneA.view().instances().size() == 1);

        assertThat(override("PUT", "e-1")).isEqualTo(200);
        awaitStream("e-1", InstanceStatus.OUT_OF_SERVICE);
        awaitEureka("e-1", "OUT_OF_SERVICE");
        assertThat(override("DELETE", "e-1")).isEqualTo(200);
        awaitStream("e-1", InstanceStatus.UP);

        assertThat(eureka.cancel("ORDERS", "e-1")).isEqualTo(200);
        awaitNoStream("e-1");
        assertThat(eureka.status("ORDERS", "e-1")).isEqualTo(404);
    }

    @Test
    void expiredEurekaInstanceIsRemovedForStreamsToo() throws Exception {
        // Keep the instance alive until the stream has seen it.
        Conditions.await(
                "e-1 in the stream",
                TIMEOUT,
                () -> {
                    if (eureka.renew("ORDERS", "e-1") == 404) {
                        eureka.register("ORDERS", "e-1", 2);
                    }
                    return orders.view().instances().stream()
                            .anyMatch(one -> one.instanceId().equals("e-1"));
                });
        awaitNoStream("e-1");
        assertThat(eureka.status("ORDERS", "e-1")).isEqualTo(404);
    }

    @Test
    void eurekaClientsSeeTheLifecycleOfAStreamingInstance() throws Exception {
        try (MainstayClient owner = client(node.grpcPort())) {
            var registration =
                    owner.register(
                            Instance.of("orders", "s-1", "127.0.0.1", 8081)
                                    .zone("b")
                                    .metadata("version", "2")
                                    .build());
            registration.acknowledged().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            // An acknowledged registration is visible at once.
            String shown = eurekaInstanceJson("s-1");
            assertThat(shown).contains("8081").contains("version");
            assertThat(statusIn(shown)).isEqualTo("UP");
            awaitStream("s-1", InstanceStatus.UP);

            assertThat(override("PUT", "s-1")).isEqualTo(200);
            awaitEureka("s-1", "OUT_OF_SERVICE");
            awaitStream("s-1", InstanceStatus.OUT_OF_SERVICE);
            assertThat(override("DELETE", "s-1")).isEqualTo(200);
            awaitEureka("s-1", "UP");

            owner.drain().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            awaitEureka("s-1", "OUT_OF_SERVICE");
            awaitStream("s-1", InstanceStatus.OUT_OF_SERVICE);
            registration.cancel().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(eureka.status("ORDERS", "s-1")).isEqualTo(404);
            awaitNoStream("s-1");
        }
    }

    @Test
    void instanceWithALostStreamIsRemovedForEurekaClientsToo() throws Exception {
        try (FaultProxy proxy = FaultProxy.open(node.grpcPort());
                MainstayClient owner = client(proxy.port())) {
            owner.register(Instance.of("orders", "s-1", "127.0.0.1", 8081).build())
                    .acknowledged()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(eureka.status("ORDERS", "s-1")).isEqualTo(200);
            proxy.refuseConnections();
            proxy.resetConnections();
            Conditions.await("the eviction", TIMEOUT, () -> eureka.status("ORDERS", "s-1") == 404);
            awaitNoStream("s-1");
            proxy.acceptConnections();
            Conditions.await("its return", TIMEOUT, () -> eureka.status("ORDERS", "s-1") == 200);
            awaitStream("s-1", InstanceStatus.UP);
        }
    }

    @Test
    void metricsCountStreamsAndTheirUpdates() throws Exception {
        assertThat(eureka.register("ORDERS", "e-1", LONG_LEASE_SECONDS)).isEqualTo(204);
        awaitStream("e-1", InstanceStatus.UP);
        assertThat(metrics())
                .contains("mainstay_push_streams 1.0")
                .contains("mainstay_push_subscriptions 1.0")
                .contains("mainstay_push_behind ")
                .contains("mainstay_push_lag_seconds ")
                .contains("mainstay_push_merged_total ")
                .containsPattern("mainstay_push_sent_bytes_total [1-9]");
    }

    /// Sets or removes an operator's status override through the Eureka API.
    private int override(String method, String id) throws IOException, InterruptedException {
        String value = method.equals("PUT") ? "OUT_OF_SERVICE" : "UP";
        return TestHttp.call(method, url(id) + "/status?value=" + value, "").status();
    }

    private String url(String id) {
        return node.eurekaUrl() + "apps/ORDERS/" + id;
    }

    private String eurekaInstanceJson(String id) throws IOException, InterruptedException {
        return TestHttp.get(url(id)).body();
    }

    private static String statusIn(String shown) {
        var found = Pattern.compile("[<\"]status[>\"]:?\\s*\"?([A-Z_]+)").matcher(shown);
        return found.find() ? found.group(1) : "none in " + shown;
    }

    private void awaitEureka(String id, String status) {
        Conditions.await(
                id + " " + status + " over Eureka's protocol",
                TIMEOUT,
                () -> statusIn(eurekaInstanceJson(id)).equals(status));
    }

    private void awaitStream(String id, InstanceStatus status) {
        Conditions.await(
                id + " " + status + " in the stream",
                TIMEOUT,
                () ->
                        orders.view().instances().stream()
                                .anyMatch(
                                        one ->
                                                one.instanceId().equals(id)
                                                        && one.status() == status));
    }

    private void awaitNoStream(String id) {
        Conditions.await(
                "no " + id + " in the stream",
                TIMEOUT,
                () ->
                        orders.view().instances().stream()
                                .noneMatch(one -> one.instanceId().equals(id)));
    }

    private Instance streamedInstance(String id) {
        return orders.view().instances().stream()
                .filter(one -> one.instanceId().equals(id))
                .findFirst()
                .orElseThrow();
    }
}
