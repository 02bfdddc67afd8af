package io.mainstay.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

class GatewayTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String ROUTES =
            """
            spring.cloud.gateway:
              routes:
                - id: orders
                  uri: lb://orders
                  predicates:
                    - Path=/api/orders/**
                  metadata: { zone-first: true }
                  filters:
                    - StripPrefix=1
                    - AddResponseHeader=X-Gateway, ${NAME:mainstay}
            """;

    @TempDir Path directory;

    private static HttpServer service(String name) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    byte[] body =
                            (name + " " + exchange.getRequestURI())
                                    .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        return server;
    }

    private static void register(NodeProcess node, String id, int port) throws Exception {
        register(node, id, port, "near");
    }

    private static void register(NodeProcess node, String id, int port, String zone)
            throws Exception {
        TestHttp.Response response =
                TestHttp.call(
                        "PUT",
                        node.httpUrl() + "/api/v1/registry/instances/ORDERS/" + id,
                        "{\"host\":\"localhost\",\"ip\":\"127.0.0.1\",\"port\":%d,\"zone\":\"%s\"}"
                                .formatted(port, zone));
        assertThat(response.status()).as(response.body()).isLessThan(300);
    }

    private static TestHttp.Response post(String url, String body) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            var response =
                    client.send(
                            HttpRequest.newBuilder(URI.create(url))
                                    .POST(HttpRequest.BodyPublishers.ofString(body))
                                    .build(),
                            BodyHandlers.ofString());
            return new TestHttp.Response(response.statusCode(), "", response.body());
        }
    }

    @Test
    void aStockRouteFileLeadsToRegisteredInstancesAlsoAfterAKill() throws Exception {
        int port = ReservedPorts.reserve();
        String url = "http://127.0.0.1:" + port + "/api/orders/42?x=1";
        HttpServer one = service("one");
        HttpServer two = service("two");
        HttpServer far = service("far");
        try (NodeProcess node =
                NodeProcess.start(directory, "gateway.port=" + port, "gateway.zone=near")) {
            assertThat(Conditions.awaitValue("no port without routes", TIMEOUT, () -> refused(url)))
                    .isTrue();

            String imports = node.httpUrl() + "/api/v1/gateway/import?file=gw.yml";
            assertThat(post(imports, ROUTES.replace("StripPrefix=1", "StripPrefx=1")).body())
                    .contains("gw.yml:9: route 'orders': unknown filter 'StripPrefx'");
            assertThat(post(imports + "&set=NAME=shop", ROUTES).status()).isEqualTo(200);
            assertThat(TestHttp.get(url).status()).isEqualTo(503);

            register(node, "one", one.getAddress().getPort());
            register(node, "two", two.getAddress().getPort());
            register(node, "far", far.getAddress().getPort(), "far");
            assertThat(TestHttp.get(url).body() + TestHttp.get(url).body())
                    .contains("one /orders/42?x=1", "two /orders/42?x=1");

            assertRollsBack(node, url);
            assertThat(TestHttp.get(node.httpUrl() + "/metrics").body())
                    .contains("mainstay_gateway_requests_total{status=\"2xx\"}");

            node.kill();
            node.restart();
            assertThat(TestHttp.get(url).body()).endsWith("/orders/42?x=1");
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/gateway/routes/orders").body())
                    .contains("AddResponseHeader=X-Gateway,shop");

            one.stop(0);
            for (int i = 0; i < 10; i++) {
                assertThat(TestHttp.get(url).body()).startsWith("two ");
            }
            two.stop(0);
            assertThat(TestHttp.get(url).body()).startsWith("far ");
            assertPreconnects(node);
            addsSettingsAndExplainsLocatedRoutes(node);
        } finally {
            one.stop(0);
            two.stop(0);
            far.stop(0);
        }
    }

    /// An added setting replaces the same setting in another spelling.
    private static void addsSettingsAndExplainsLocatedRoutes(NodeProcess node) throws Exception {
        String add = node.httpUrl() + "/api/v1/gateway/import?add=true";
        String locator = "spring.cloud.gateway.discovery.locator: {enabled: true, %s}";
        assertThat(post(add, locator.formatted("lowerCaseServiceId: false")).status())
                .isEqualTo(200);
        assertThat(post(add, locator.formatted("lower-case-service-id: true")).status())
                .isEqualTo(200);
        String explain = node.httpUrl() + "/api/v1/gateway/explain";
        assertThat(TestHttp.call("POST", explain, "{\"url\":\"http://shop/orders/7\"}").body())
                .contains("lb://orders/7");
    }

    /// Checks that a change appears in the history and that the previous version can be restored.
    private static void assertRollsBack(NodeProcess node, String url) throws Exception {
        String versions = node.httpUrl() + "/api/v1/gateway/versions";
        Matcher before =
                Pattern.compile("\"revision\"\\s*:\\s*(\\d+)")
                        .matcher(TestHttp.get(versions).body());
        assertThat(before.find()).isTrue();
        String routes = node.httpUrl() + "/api/v1/gateway/routes";
        assertThat(TestHttp.call("DELETE", routes + "/orders", "").status()).isEqualTo(200);
        assertThat(TestHttp.get(url).status()).isEqualTo(404);
        assertThat(TestHttp.get(versions).body()).contains("removal of route orders");
        assertThat(TestHttp.call("POST", versions + "/" + before.group(1), "").status())
                .isEqualTo(200);
        assertThat(TestHttp.get(url).status()).isEqualTo(200);
    }

    /// Checks that the gateway connects to a service before any request needs it.
    private static void assertPreconnects(NodeProcess node) throws Exception {
        try (ServerSocket quiet = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            quiet.setSoTimeout((int) TIMEOUT.toMillis());
            TestHttp.Response made =
                    TestHttp.call(
                            "PUT",
                            node.httpUrl() + "/api/v1/gateway/routes/quiet",
                            "{\"uri\":\"http://127.0.0.1:%d\",\"predicates\":[\"Path=/quiet\"],\"metadata\":{\"connect-ahead\":\"true\"}}"
                                    .formatted(quiet.getLocalPort()));
            assertThat(made.status()).as(made.body()).isEqualTo(200);
            try (Socket first = quiet.accept()) {
                assertThat(first.isConnected()).isTrue();
            }
        }
    }

    private static Boolean refused(String url) throws Exception {
        try {
            TestHttp.get(url);
            return false;
        } catch (ConnectException nobody) {
            return true;
        }
    }

    @Test
    @LongTest
    void configuredRouteFileIsReloadedWhenItChanges() throws Exception {
        int port = ReservedPorts.reserve();
        Path file = directory.resolve("routes.yml");
        HttpServer service = service("one");
        String target = "http://127.0.0.1:" + service.getAddress().getPort();
        Files.writeString(file, ROUTES.replace("lb://orders", target));
        try (NodeProcess node =
                NodeProcess.start(
                        directory.resolve("node"),
                        "gateway.port=" + port,
                        "gateway.config=" + file)) {
            String url = "http://127.0.0.1:" + port;
            assertThat(TestHttp.get(url + "/api/orders/1").body()).isEqualTo("one /orders/1");
            Files.writeString(file, "spring.cloud.gateway.routes: [{id: a, uri: nowhere}]");
            Files.writeString(
                    file,
                    ROUTES.replace("lb://orders", target).replace("/api/orders", "/api/items"));
            Conditions.await(
                    "the changed file",
                    TIMEOUT,
                    () -> TestHttp.get(url + "/api/items/1").body().equals("one /items/1"));
            assertThat(TestHttp.get(url + "/api/orders/1").status()).isEqualTo(404);
            assertThat(node.process().isAlive()).isTrue();

            Files.writeString(directory.resolve("routes-live.yml"), "a: b");
            Files.writeString(file, "spring.profiles.active: live\n" + ROUTES);
            Conditions.await(
                    "the rejection of a file whose profile has a file, too",
                    TIMEOUT,
                    () -> node.process().log().contains("routes-live.yml"));
            assertThat(TestHttp.get(url + "/api/items/1").status()).isEqualTo(200);
        } finally {
            service.stop(0);
        }
    }
}
