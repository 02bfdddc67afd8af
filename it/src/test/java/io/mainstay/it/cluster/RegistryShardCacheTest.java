package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.RegistryShardProbe.TIMEOUT;
import static io.mainstay.it.cluster.RegistryShardProbe.awaitSpread;
import static io.mainstay.it.cluster.RegistryShardProbe.count;
import static io.mainstay.it.cluster.RegistryShardProbe.fetch;
import static io.mainstay.it.cluster.RegistryShardProbe.metric;
import static io.mainstay.it.cluster.RegistryShardProbe.register;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.it.EurekaTestClient;
import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.NamingApi;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/// The clients of a gateway node, which has no replica of the registry.
@Timeout(900)
@LongTest
@Tag("registry-shards")
class RegistryShardCacheTest {
    private static final int SERVICES = 30;

    @Test
    void nodeCachesWhatItsClientsUseAndNeverGuesses(@TempDir Path directory) throws Exception {
        try (var cluster =
                TestCluster.processes(
                        directory,
                        3,
                        "groups.data=2",
                        "registry.cache-idle-ms=12000",
                        "registry.cut-off-ms=2000",
                        "registry.probe.enabled=false")) {
            cluster.awaitBalanced();
            for (int i = 0; i < SERVICES; i++) {
                assertThat(register(cluster.node(1), "svc" + i, 1, "").status()).isEqualTo(200);
            }
            NodeProcess edge = cluster.join("node.roles=gateway", "gateway.port=0");
            awaitSpread(cluster, 6);
            assertThat(edge.process().log()).doesNotContain("Added replicas");
            listsServicesWithoutTheirInstances(edge);
            loadsOnDemand(cluster.node(1), edge);
            routesTheFirstRequest(cluster.node(1), edge);
            Conditions.await("an empty cache", TIMEOUT, () -> metric(edge, "held") == 0);
            servesWhatItHasWhileCutOff(cluster, edge);
        }
    }

    private static void listsServicesWithoutTheirInstances(NodeProcess edge) throws Exception {
        Conditions.await(
                "only the directory",
                TIMEOUT,
                () -> metric(edge, "held") == 0 && metric(edge, "instances") == SERVICES);
        assertThat(
                        new NamingApi(edge.nacosAddress())
                                .ok("GET /v1/ns/service/list pageNo=1 pageSize=99"))
                .contains("\"count\":30", "svc29");
        assertThat(TestHttp.get(edge.httpUrl() + "/api/v1/registry/services").body())
                .contains("SVC29", "\"instances\":1")
                .doesNotContain("\"instances\":0");
        assertThat(metric(edge, "held")).isZero();
    }

    private static void loadsOnDemand(NodeProcess host, NodeProcess edge) throws Exception {
        // A name that fits no request to the shard must not block the others.
        try (var nacos =
                StockNacosClient.naming(
                        List.of(NacosClientVersion.values()).getLast(), edge.nacosAddress())) {
            nacos.call("deregisterInstance", "svc0", "x".repeat(1_100_000), 1);
        }
        assertThat(count(edge, "/SVC0")).isOne();
        assertThat(fetch(edge, "/ABSENT").status()).isEqualTo(404);
        assertThat(new NamingApi(edge.nacosAddress()).ports("svc1")).containsExactly(1);
        assertThat(TestHttp.get(edge.httpUrl() + "/api/v1/registry/services/svc2").body())
                .contains(NamingApi.IP);
        // The rest of this service stays uncached.
        assertThat(new EurekaTestClient(host.eurekaUrl()).register("SVC3", "moved", 900))
                .isEqualTo(204);
        assertThat(TestHttp.call("PUT", edge.eurekaUrl() + "apps/SVC3/moved", "").status())
                .isEqualTo(200);
        assertThat(metric(edge, "held")).isBetween(1L, 4L);
        assertThat(TestHttp.call("DELETE", edge.eurekaUrl() + "apps/SVC3/moved", "").status())
                .isEqualTo(200);

        // A client that changes nodes must learn of a removal from before the namespace was loaded.
        assertThat(new EurekaTestClient(host.eurekaUrl()).register("SVC7", "departed", 900))
                .isEqualTo(204);
        assertThat(TestHttp.call("DELETE", host.eurekaUrl() + "apps/SVC7/departed", "").status())
                .isEqualTo(200);
        assertThat(count(edge, "")).isEqualTo(SERVICES);
        assertThat(fetch(edge, "/delta").body()).contains("departed");
    }

    private static void routesTheFirstRequest(NodeProcess host, NodeProcess edge) throws Exception {
        HttpServer backend = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        backend.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        byte[] body = exchange.getRequestBody().readAllBytes();
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        backend.start();
        try {
            new NamingApi(host.nacosAddress())
                    .ok(
                            "POST /v1/ns/instance serviceName=echo ip=127.0.0.1 ephemeral=false port="
                                    + backend.getAddress().getPort());
            TestHttp.call(
                    "PUT",
                    edge.httpUrl() + "/api/v1/gateway/routes/echo",
                    "{\"uri\":\"lb://echo\",\"predicates\":[\"Path=/echo\"]}");
            Conditions.await(
                    "the gateway's port", TIMEOUT, () -> GatewayClusterTest.gatewayPort(edge) > 1);
            assertThat(
                            TestHttp.call(
                                            "POST",
                                            "http://127.0.0.1:"
                                                    + GatewayClusterTest.gatewayPort(edge)
                                                    + "/echo",
                                            "[7]")
                                    .body())
                    .isEqualTo("[7]");
        } finally {
            backend.stop(0);
        }
    }

    private static void servesWhatItHasWhileCutOff(
            TestCluster<NodeProcess> cluster, NodeProcess edge) throws Exception {
        assertThat(count(edge, "/SVC4")).isOne();
        List.of(1, 2).forEach(id -> cluster.node(id).kill());

        for (String path : List.of("/SVC5", "/ABSENT", "", "/delta")) {
            assertThat(fetch(edge, path).status()).as(path).isEqualTo(503);
        }
        assertThat(
                        new NamingApi(edge.nacosAddress())
                                .call("GET /v1/ns/instance/list serviceName=svc6")
                                .status())
                .isEqualTo(503);
        Conditions.await(
                "a provisional registration",
                TIMEOUT,
                () ->
                        new EurekaTestClient(edge.eurekaUrl()).register("SVC4", "provisional", 900)
                                == 204);
        assertThat(count(edge, "/SVC4")).isEqualTo(2);

        cluster.node(1).restart();
        Conditions.await("the handover", TIMEOUT, () -> count(cluster.node(1), "/SVC4") == 2);
        assertThat(count(edge, "/SVC5")).isOne();
    }
}
