package io.mainstay.it.cluster;

import static io.mainstay.it.nacos.NamingApi.IP;
import static io.mainstay.it.nacos.NamingApi.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.NamingApi;
import io.mainstay.it.nacos.NamingWatcher;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Kills and isolates each of three nodes under stock naming clients. No subscriber may lose a live
/// instance, go back to an older list, or miss the last change.
@LongTest
@Tag("nacos")
class NacosNamingFaultsTest {

    private static final String SERVICE = "orders";
    private static final int PERSISTENT_PORT = 9;

    private final List<StockNacosClient> clients = new ArrayList<>();
    private final List<NamingWatcher> watchers = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>(List.of(1, 2, 3, PERSISTENT_PORT));

    @AfterEach
    void closeClients() {
        clients.forEach(StockNacosClient::close);
    }

    @Test
    void subscribersKeepEveryLiveInstance(@TempDir Path directory) throws Exception {
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(
                                directory, network.hosts(), "registry.protection.enabled=false")) {
            List<NodeProcess> nodes = cluster.nodes();
            List<NamingApi> apis =
                    nodes.stream().map(node -> new NamingApi(node.nacosAddress())).toList();
            connect(apis);
            for (int i = 0; i < 3; i++) {
                nodes.get(i).kill();
                addInstances(apis.get((i + 1) % 3));
                nodes.get(i).restart();
                assertFirstListIsCurrent(apis.get(i));
                cluster.awaitHealth();
            }
            for (int i = 0; i < 3; i++) {
                for (int other : List.of((i + 1) % 3, (i + 2) % 3)) {
                    network.cut(i, other);
                    network.cut(other, i);
                }
                addInstances(apis.get((i + 1) % 3));
                NamingApi isolated = apis.get(i);
                await(
                        "a rejected query",
                        () ->
                                isolated.call("GET /v1/ns/instance/list serviceName=" + SERVICE)
                                                .status()
                                        == 503);
                network.heal();
                assertFirstListIsCurrent(isolated);
                cluster.awaitHealth();
            }
            nodes.forEach(NodeProcess::kill);
            nodes.stream()
                    .map(
                            node ->
                                    CompletableFuture.runAsync(
                                            node::restart, Thread::startVirtualThread))
                    .toList()
                    .forEach(CompletableFuture::join);
            addInstances(apis.getFirst());
            assertThat(apis.getLast().ok("GET /v1/ns/service serviceName=" + SERVICE))
                    .contains("\"protectThreshold\":0.25");

            for (NamingWatcher watcher : watchers) {
                assertThat(watcher.history())
                        .allSatisfy(list -> assertThat(list).contains(1, 2, 3, PERSISTENT_PORT));
            }
            // The first client polls, so it may see two nodes within their allowed lag.
            watchers.stream()
                    .skip(1)
                    .forEach(
                            watcher ->
                                    assertThat(watcher.history().stream().map(List::size).toList())
                                            .isSorted());
        }
    }

    private void connect(List<NamingApi> apis) throws Exception {
        String servers = apis.stream().map(NamingApi::address).collect(Collectors.joining(","));
        register(apis.getFirst(), PERSISTENT_PORT);
        apis.getLast().ok("PUT /v1/ns/service protectThreshold=0.25 serviceName=" + SERVICE);
        for (NacosClientVersion version : NacosClientVersion.values()) {
            clients.add(StockNacosClient.naming(version, servers));
            clients.getLast().call("registerInstance", SERVICE, IP, clients.size());
        }
        for (NamingApi api : apis) {
            await("all instances", () -> api.ports(SERVICE).equals(ports));
        }
        clients.forEach(client -> watchers.add(new NamingWatcher(client, SERVICE)));
    }

    private void addInstances(NamingApi api) {
        for (int i = 0; i < 20; i++) {
            ports.add(ports.getLast() + 1);
            register(api, ports.getLast());
        }
        watchers.forEach(watcher -> watcher.awaitPorts(ports.toArray(Integer[]::new)));
    }

    private static void register(NamingApi api, int port) {
        await(
                "a registration",
                () ->
                        api.call(
                                                "POST /v1/ns/instance ephemeral=false serviceName=%s ip=%s port=%d"
                                                        .formatted(SERVICE, IP, port))
                                        .status()
                                == 200);
    }

    private void assertFirstListIsCurrent(NamingApi api) {
        String list =
                Conditions.awaitValue(
                        "a list",
                        Duration.ofMinutes(1),
                        () -> {
                            TestHttp.Response response =
                                    api.call("GET /v1/ns/instance/list serviceName=" + SERVICE);
                            return response.status() == 200 ? response.body() : null;
                        });
        assertThat(list).contains(ports.stream().map(port -> "#" + port + "#").toList());
    }
}
