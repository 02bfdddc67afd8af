package io.mainstay.it.nacos;

import static io.mainstay.it.nacos.NamingApi.IP;
import static io.mainstay.it.nacos.NamingApi.await;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/// Tests the bridge against a second node, or against the Nacos server at `-Dmainstay.nacos-peer=host:port`.
class NacosBridgeTest {

    private static final String REAL = System.getProperty("mainstay.nacos-peer", "");

    private volatile String hiddenPath = "/v1/";
    private volatile UnaryOperator<String> rewrite = UnaryOperator.identity();
    private final AtomicInteger heartbeats = new AtomicInteger();

    @Test
    void instancesAreMirroredBothWaysAndKeptDuringAnOutage(@TempDir Path home) throws Exception {
        String namespace = "bridge-" + UUID.randomUUID();
        try (EmbeddedNode standIn =
                REAL.isEmpty() ? EmbeddedNode.start(home.resolve("peer")) : null) {
            NamingApi theirs = new NamingApi(standIn == null ? REAL : standIn.nacosAddress());
            HttpServer proxy = proxyTo(theirs.address());
            try (EmbeddedNode node = startBridge(home, proxy, namespace)) {
                NamingApi ours = new NamingApi(node.nacosAddress());
                String seata = "SEATA_GROUP@@seata-server namespaceId=" + namespace;
                change(theirs, "POST", seata, 9);
                exchange(ours, theirs, "shop@@ViaV3 namespaceId=" + namespace);
                hiddenPath = "/v3/";
                String service = "providers:a.ViaV1:: namespaceId=" + namespace;
                exchange(ours, theirs, service);
                assertThat(theirs.ports(seata)).containsExactly(9);
                assertThat(ours.ports(seata)).containsExactly(node.seataPort());

                hiddenPath = "/";
                await("a reported problem", () -> hasProblem(node));
                assertThat(ours.ports(service)).containsExactly(3, 4);
            } finally {
                proxy.stop(0);
            }
        }
    }

    @Test
    void invalidInstancesAreSkippedAndInheritedMirrorsAreKept(@TempDir Path home) throws Exception {
        try (EmbeddedNode standIn = EmbeddedNode.start(home.resolve("peer"))) {
            NamingApi theirs = new NamingApi(standIn.nacosAddress());
            for (int port : List.of(1, 2, 7, 8)) {
                change(theirs, "POST", "web", port);
            }
            rewrite =
                    body ->
                            body.replace("\"port\":7,", "\"port\":70000,")
                                    .replace("\"port\":8,", "\"port\":\"x\",");
            HttpServer proxy = proxyTo(theirs.address());
            try {
                try (EmbeddedNode node = startBridge(home, proxy, "public")) {
                    NamingApi ours = new NamingApi(node.nacosAddress());
                    change(ours, "POST", "web", 3);
                    await("the imports", () -> ours.ports("web").equals(List.of(1, 2, 3)));
                    await("the export", () -> theirs.ports("web").contains(3));
                    await("a reported problem", () -> hasProblem(node));
                }
                change(theirs, "DELETE", "web", 1);
                change(theirs, "POST", "web", 4);
                try (EmbeddedNode node = startBridge(home, proxy, "public")) {
                    NamingApi ours = new NamingApi(node.nacosAddress());
                    await("a poll", () -> ours.ports("web").contains(4));
                    change(theirs, "DELETE", "web", 2);
                    await("the removal", () -> !ours.ports("web").contains(2));
                    assertThat(ours.ports("web")).containsExactly(1, 3, 4);
                }
            } finally {
                proxy.stop(0);
            }
        }
    }

    private static EmbeddedNode startBridge(Path home, HttpServer proxy, String namespace)
            throws Exception {
        return EmbeddedNode.start(
                home.resolve("node"),
                "nacos.bridge.url=http://user:p%26ss@127.0.0.1:"
                        + proxy.getAddress().getPort()
                        + "/nacos",
                "nacos.bridge.namespaces=" + namespace,
                "nacos.bridge.interval-ms=100",
                "seata.registry.types=nacos",
                "seata.registry.nacos-namespace=" + namespace);
    }

    private static boolean hasProblem(TestNode node) throws Exception {
        return TestHttp.get(node.httpUrl() + "/api/v1/overview").body().contains("nacos-bridge");
    }

    private void exchange(NamingApi ours, NamingApi theirs, String service) throws Exception {
        change(ours, "POST", service, 1);
        change(theirs, "POST", service, 2);
        for (NamingApi side : List.of(ours, theirs)) {
            await("both instances", () -> side.ports(service).equals(List.of(1, 2)));
            for (JsonNode host : side.hosts(service)) {
                assertThat(host.get("weight").asDouble()).isEqualTo(2.5);
                assertThat(host.get("clusterName").asString()).isEqualTo("east");
                assertThat(host.at("/metadata/note").asString()).isEqualTo("版本&1");
            }
        }
        if (!REAL.isEmpty() || Boolean.getBoolean("mainstay.long")) {
            heartbeats.set(0);
            await("an accepted heartbeat", () -> heartbeats.get() > 0);
        }
        change(ours, "POST", service, 3);
        change(theirs, "POST", service, 4);
        change(ours, "DELETE", service, 1);
        change(theirs, "DELETE", service, 2);
        for (NamingApi side : List.of(ours, theirs)) {
            await("the replacements", () -> side.ports(service).equals(List.of(3, 4)));
        }
    }

    private static void change(NamingApi side, String method, String service, int port)
            throws Exception {
        side.ok(
                "%s /v1/ns/instance serviceName=%s ip=%s port=%d weight=2.5 clusterName=east metadata=note=版本&1,preserved.heart.beat.timeout=300000,preserved.ip.delete.timeout=300000"
                        .formatted(method, service, IP, port));
    }

    /// Adds a login to the server, and responds 404 for paths that contain `hiddenPath`.
    private HttpServer proxyTo(String address) throws IOException {
        HttpServer proxy =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String form =
                                new String(
                                        exchange.getRequestBody().readAllBytes(),
                                        StandardCharsets.UTF_8);
                        TestHttp.Response response =
                                forward(
                                        exchange.getRequestMethod(),
                                        "http://"
                                                + address
                                                + exchange.getRequestURI()
                                                + (form.isEmpty() ? "" : "?" + form));
                        exchange.sendResponseHeaders(response.status(), 0);
                        exchange.getResponseBody()
                                .write(
                                        rewrite.apply(response.body())
                                                .getBytes(StandardCharsets.UTF_8));
                    } catch (InterruptedException stopped) {
                        throw new IOException(stopped);
                    }
                });
        proxy.start();
        return proxy;
    }

    private TestHttp.Response forward(String method, String url)
            throws IOException, InterruptedException {
        if (url.contains(hiddenPath)) {
            return new TestHttp.Response(404, "", "{}");
        }
        if (url.contains("/login?") && url.contains("password=p%26ss")) {
            return new TestHttp.Response(200, "", "{\"accessToken\":\"t\"}");
        }
        if (!url.endsWith("&accessToken=t")) {
            return new TestHttp.Response(403, "", "");
        }
        TestHttp.Response response = TestHttp.call(method, url.replace("&accessToken=t", ""), "");
        if (url.contains("heartBeat=true")
                ? response.body().contains("\"code\":0")
                : response.body().contains("\"code\":10200")) {
            heartbeats.incrementAndGet();
        }
        return response;
    }
}
