package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests that three nodes act as one gateway, whichever node gets the request and whichever leads.
@ExtendWith(ClusterPermit.class)
@LongTest
@Tag("gateway")
class GatewayClusterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir Path directory;

    private static void route(NodeProcess node, String id, String target) throws Exception {
        TestHttp.Response response =
                TestHttp.call(
                        "PUT",
                        node.httpUrl() + "/api/v1/gateway/routes/" + id,
                        """
                        {"uri": "%s", "predicates": ["Path=/%s/**"], "filters": ["IdempotencyKey"],
                         "metadata": {"namespace": "team-a"}}"""
                                .formatted(target, id));
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private static String post(HttpClient client, int port, String key) throws Exception {
        return client.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/orders/1"))
                                .header("Idempotency-Key", key)
                                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void routeAddedOnAnyNodeAppliesOnAllAfterALeaderChange() throws Exception {
        AtomicInteger orders = new AtomicInteger();
        HttpServer service =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext(
                "/",
                exchange -> {
                    byte[] body =
                            ("order " + orders.incrementAndGet()).getBytes(StandardCharsets.UTF_8);
                    exchange.getRequestBody().readAllBytes();
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        service.start();
        try (TestCluster<NodeProcess> three = TestCluster.threeVoters(directory, "gateway.port=0");
                HttpClient client = HttpClient.newHttpClient()) {
            NodeProcess first = three.nodes().getFirst();
            NodeProcess last = three.nodes().getLast();
            assertThat(
                            TestHttp.call(
                                            "PUT",
                                            last.httpUrl()
                                                    + "/api/v1/registry/instances/ORDERS/one?namespace=team-a",
                                            "{\"host\":\"localhost\",\"ip\":\"127.0.0.1\",\"port\":"
                                                    + service.getAddress().getPort()
                                                    + "}")
                                    .status())
                    .isLessThan(300);
            route(last, "orders", "lb://orders");
            for (NodeProcess node : three.nodes()) {
                Conditions.await(
                        "an order through each node",
                        TIMEOUT,
                        () -> post(client, gatewayPort(node), "k1").equals("order 1"));
            }
            assertThat(orders).hasValue(1);

            List<URI> addresses = new ArrayList<>();
            for (NodeProcess node : three.nodes()) {
                addresses.add(URI.create("http://127.0.0.1:" + gatewayPort(node) + "/orders/1"));
            }
            try (GatewayLoad visitors = new GatewayLoad(addresses)) {
                Conditions.await("visitors", TIMEOUT, () -> visitors.successCount() > 100);
                first.kill();
                changeUnderAnotherLeader(three.nodes().get(1), last);
                int before = visitors.successCount();
                Conditions.await(
                        "more of them", TIMEOUT, () -> visitors.successCount() > before + 100);
                assertThat(visitors.lost()).isEmpty();
                assertThat(visitors.failoverCount()).isPositive();
            }
            int made = orders.get();
            Conditions.await(
                    "the first answer, as it was",
                    TIMEOUT,
                    () -> post(client, gatewayPort(last), "k1").equals("order 1"));
            assertThat(orders).hasValue(made);
            assertRateLimitIsClusterWide(List.of(three.nodes().get(1), last));
        } finally {
            service.stop(0);
        }
    }

    private static void changeUnderAnotherLeader(NodeProcess second, NodeProcess last) {
        Conditions.await(
                "a change under another leader",
                TIMEOUT,
                () ->
                        TestHttp.call(
                                                "PUT",
                                                last.httpUrl() + "/api/v1/gateway/routes/b",
                                                "{\"uri\":\"no://op\",\"predicates\":[\"Path=/b\"],\"filters\":[\"Respond=200,b\"]}")
                                        .status()
                                == 200);
        Conditions.await(
                "the new route on the other node",
                TIMEOUT,
                () ->
                        TestHttp.get("http://127.0.0.1:" + gatewayPort(second) + "/b")
                                .body()
                                .equals("b"));
    }

    /// The limit is a burst of twenty and one request per minute. Each node would allow that many
    /// if it counted alone.
    private static void assertRateLimitIsClusterWide(List<NodeProcess> nodes) throws Exception {
        TestHttp.Response made =
                TestHttp.call(
                        "PUT",
                        nodes.getFirst().httpUrl() + "/api/v1/gateway/routes/few",
                        """
                        {"uri": "no://op", "predicates": ["Path=/few"], "filters": [
                          {"name": "RequestRateLimiter", "args": {"keyResolver": "address",
                            "redis-rate-limiter.replenishRate": "1", "redis-rate-limiter.burstCapacity": "1200",
                            "redis-rate-limiter.requestedTokens": "60"}},
                          "Respond=200, ok"]}""");
        assertThat(made.status()).as(made.body()).isEqualTo(200);
        int allowed = 0;
        for (NodeProcess node : nodes) {
            String url = "http://127.0.0.1:" + gatewayPort(node) + "/few";
            Conditions.await("the limited route", TIMEOUT, () -> TestHttp.get(url).status() != 404);
            for (int i = 0; i < 40; i++) {
                allowed += TestHttp.get(url).status() == 200 ? 1 : 0;
            }
        }
        assertThat(allowed).isBetween(10, 30);
    }

    /// The port opens with the first route, and each node picks a free one.
    static int gatewayPort(NodeProcess node) throws Exception {
        String overview = TestHttp.get(node.httpUrl() + "/api/v1/overview").body();
        var address =
                java.util.regex.Pattern.compile("\"gateway\"\\s*:\\s*\"http://127.0.0.1:(\\d+)\"")
                        .matcher(overview);
        return address.find() ? Integer.parseInt(address.group(1)) : 1;
    }
}
