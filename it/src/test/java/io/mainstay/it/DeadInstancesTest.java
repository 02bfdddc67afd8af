package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.DemoServiceProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/// Tests that a real node probes the ports of many instances that die at once. Everything runs on
/// loopback.
@LongTest
@Tag("registry")
class DeadInstancesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// Longer than registering all instances takes, pauses included, so that their heartbeats stop
    /// together.
    private static final int LEASE_SECONDS = 8;

    /// Longer than any pause of the test.
    private static final int MACHINE_LEASE_SECONDS = 8;

    @TempDir Path directory;

    /// Without port probes, self-preservation would keep the instances for five minutes.
    @Test
    void instancesWithClosedPortsAreEvictedAndAStockClientSeesIt() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                Socket refusing = closedPortSocket();
                DemoServiceProcess alive =
                        DemoServiceProcess.launch(
                                JavaProcess.sameJava(),
                                ExamplePaths.demoService(),
                                directory,
                                "inventory",
                                node.eurekaUrl())) {
            alive.awaitStarted();
            EurekaTestClient calls = new EurekaTestClient(node.eurekaUrl());
            for (int i = 0; i < 9; i++) {
                int port = refusing.getLocalPort();
                assertThat(calls.register("INVENTORY", "dead" + i, LEASE_SECONDS, port))
                        .isEqualTo(204);
            }
            Conditions.await(
                    "the client to see the living one only",
                    TIMEOUT,
                    () ->
                            calls.status("INVENTORY", "dead0") == 404
                                    && alive.visibleInstances().equals(Set.of(alive.id())));
            assertThat(node.process().log())
                    .contains(
                            "Evictions suspended because too many", "INVENTORY (9 of 10 missing)");
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/overview").body())
                    .contains("\"protection\":{\"state\":\"");
        }
    }

    /// Three loopback addresses act as three hosts. No port is probed, so only the per-machine rule
    /// can evict the instances within five minutes.
    @Test
    void instancesOfAnUnreachableMachineAreEvicted() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory, "registry.probe.enabled=false");
                HttpClient vanishing = from("127.0.0.2");
                HttpClient second = from("127.0.0.3");
                HttpClient third = from("127.0.0.4")) {
            for (int i = 0; i < 12; i++) {
                String app = "APP" + i;
                assertThat(register(node, vanishing, app, "vanishing")).isEqualTo(204);
                assertThat(register(node, second, app, "second")).isEqualTo(204);
                assertThat(register(node, third, app, "third")).isEqualTo(204);
            }
            EurekaTestClient calls = new EurekaTestClient(node.eurekaUrl());
            Conditions.await(
                    "the instances of the silent machine to be gone",
                    TIMEOUT,
                    () -> {
                        for (int i = 0; i < 12; i++) {
                            renew(node, second, "APP" + i, "second");
                            renew(node, third, "APP" + i, "third");
                        }
                        return calls.ids().equals(Set.of("second", "third"));
                    });
            assertThat(node.process().log()).contains("No heartbeats from 127.0.0.2");
        }
    }

    private static HttpClient from(String address) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .localAddress(InetAddress.ofLiteral(address))
                .build();
    }

    private static int register(NodeProcess node, HttpClient client, String app, String id)
            throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(node.eurekaUrl() + "apps/" + app))
                        .header("Content-Type", "application/json")
                        .POST(
                                BodyPublishers.ofString(
                                        EurekaTestClient.instance(
                                                app, id, MACHINE_LEASE_SECONDS, "")))
                        .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    private static void renew(NodeProcess node, HttpClient client, String app, String id)
            throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(node.eurekaUrl() + "apps/" + app + "/" + id))
                        .PUT(BodyPublishers.noBody())
                        .build();
        assertThat(client.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
    }

    /// Binds a loopback port without listening, so that it refuses connections and no other process
    /// can take it.
    private static Socket closedPortSocket() throws IOException {
        Socket held = new Socket();
        held.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return held;
    }
}
