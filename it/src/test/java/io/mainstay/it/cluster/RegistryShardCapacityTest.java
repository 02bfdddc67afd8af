package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.RegistryShardProbe.TIMEOUT;
import static io.mainstay.it.cluster.RegistryShardProbe.awaitSpread;
import static io.mainstay.it.cluster.RegistryShardProbe.count;
import static io.mainstay.it.cluster.RegistryShardProbe.fetch;
import static io.mainstay.it.cluster.RegistryShardProbe.held;
import static io.mainstay.it.cluster.RegistryShardProbe.metric;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.nacos.NamingApi;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Nine nodes hold more instances than fit the heap of one, and reject the rest.
@Timeout(1_200)
@LongTest
@Tag("registry-nine")
class RegistryShardCapacityTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int HEAP_MIB = 256;
    private static final int METADATA_BYTES = 16 << 10;
    private static final int SERVICES = 4_000;

    @Test
    void registryExceedsOneHeap(@TempDir Path directory) throws Exception {
        try (var cluster =
                TestCluster.processes(
                        directory,
                        9,
                        () -> List.of("-Xmx" + HEAP_MIB + "m", "-XX:+ExitOnOutOfMemoryError"),
                        "groups.data=2",
                        "memory.state-bytes=" + (150 << 20),
                        "registry.cache-idle-ms=12000",
                        "registry.probe.enabled=false")) {
            awaitSpread(cluster, 18);
            int instances = (HEAP_MIB << 20) / METADATA_BYTES + 1_000;
            fill(cluster, instances);
            Conditions.await(
                    "three replicas of each instance, and no more",
                    TIMEOUT,
                    () -> held(cluster) == 3L * instances);

            NodeProcess node = cluster.node(5);
            Conditions.await(
                    "a rejected fetch in the log",
                    TIMEOUT,
                    () ->
                            fetch(node, "").status() == 503
                                    && node.process()
                                            .log()
                                            .contains("cannot cache all of namespace default"));
            node.kill();
            node.restart();
            Conditions.await(
                    "the directory", TIMEOUT, () -> metric(node, "instances") == instances);
            for (int i = 0; i < 90; i++) {
                assertThat(count(cluster.node(1 + i % 9), "/S" + i)).isEqualTo(5);
            }

            // One service fills its three nodes, whichever nodes the requests come through.
            assertThat(overfill(cluster, instances)).contains("service instances would take");
            // The full nodes are low on memory, so the leaders are not balanced again.
            assertThat(held(cluster)).isGreaterThan(3L * instances);
            for (NodeProcess each : cluster.nodes()) {
                assertThat(metric(each, "instances")).isGreaterThan(instances);
            }
        }
    }

    /// Adds instances to one service until a node is full, and returns the last response.
    private static String overfill(TestCluster<NodeProcess> cluster, int max) throws Exception {
        AtomicInteger port = new AtomicInteger();
        List<Callable<String>> clients = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            clients.add(
                    () -> {
                        String body;
                        do {
                            body = add(node, "hot", port.incrementAndGet()).body();
                        } while (!body.contains("would take") && port.get() < max);
                        return body;
                    });
        }
        try (var threads = Executors.newCachedThreadPool()) {
            return threads.invokeAny(clients);
        }
    }

    /// Retries, because a node also caches the instances that were just registered through it.
    private static void fill(TestCluster<NodeProcess> cluster, int instances) throws Exception {
        try (var threads = Executors.newFixedThreadPool(64)) {
            for (var sent :
                    IntStream.range(0, instances)
                            .mapToObj(
                                    i ->
                                            threads.submit(
                                                    () ->
                                                            Conditions.await(
                                                                    "instance " + i,
                                                                    TIMEOUT,
                                                                    () ->
                                                                            add(
                                                                                                    cluster
                                                                                                            .node(
                                                                                                                    1
                                                                                                                            + i
                                                                                                                                    % 9),
                                                                                                    "s"
                                                                                                            + i
                                                                                                                    % SERVICES,
                                                                                                    1
                                                                                                            + i)
                                                                                            .status()
                                                                                    == 200)))
                            .toList()) {
                sent.get();
            }
        }
    }

    private static TestHttp.Response add(TestNode node, String service, int port) throws Exception {
        String form =
                "serviceName=%s&ip=%s&port=%d&ephemeral=false&metadata=m%%3D%<d%s"
                        .formatted(service, NamingApi.IP, port, "x".repeat(METADATA_BYTES));
        HttpResponse<String> response =
                HTTP.send(
                        HttpRequest.newBuilder(
                                        URI.create(
                                                "http://"
                                                        + node.nacosAddress()
                                                        + "/nacos/v1/ns/instance"))
                                .header("Content-Type", "application/x-www-form-urlencoded")
                                .POST(HttpRequest.BodyPublishers.ofString(form))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        return new TestHttp.Response(response.statusCode(), "", response.body());
    }
}
