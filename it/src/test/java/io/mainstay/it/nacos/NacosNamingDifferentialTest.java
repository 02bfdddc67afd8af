package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/// Compares naming responses with Nacos's. `nacos-naming-responses.txt` has HTTP requests, each with
/// the response of a third party's rebuild of Nacos 3.1.0. With `-Dmainstay.nacos-peer=host:port`,
/// that server must give the same responses, and gRPC is compared too.
///
/// Error messages, null fields, timestamps, `cacheMillis` and the order of lists are ignored.
class NacosNamingDifferentialTest {

    private static final String PEER = "mainstay.nacos-peer";
    private static EmbeddedNode node;

    private final String namespace = "naming-" + UUID.randomUUID();

    @BeforeAll
    static void start(@TempDir Path home) {
        node = EmbeddedNode.start(home);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void nodeGivesTheRecordedResponses() throws Exception {
        replay(new NamingApi(node.nacosAddress()), false);
    }

    @Test
    @EnabledIfSystemProperty(named = PEER, matches = ".+")
    void nacosGivesTheRecordedResponses() throws Exception {
        replay(new NamingApi(System.getProperty(PEER)), true);
    }

    private void replay(NamingApi api, boolean mayLag) throws Exception {
        List<String> lines =
                Files.readAllLines(
                        Path.of(
                                System.getProperty("mainstay.root"),
                                "it/src/test/resources/nacos-naming-responses.txt"));
        List<Executable> checks = new ArrayList<>();
        for (int i = 0; i < lines.size(); i += 2) {
            String request = lines.get(i);
            String expected = lines.get(i + 1).strip();
            if (mayLag && request.startsWith("GET")) {
                NamingApi.await(request, () -> send(api, request).equals(expected));
            }
            String actual = send(api, request);
            checks.add(() -> assertThat(actual).as(request).isEqualTo(expected));
        }
        assertAll(checks);
    }

    private String send(NamingApi api, String request) throws Exception {
        TestHttp.Response response = api.call(request + " namespaceId=" + namespace);
        String body = response.body().replace(namespace, "NAMESPACE");
        if (response.status() != 200) {
            body =
                    request.contains("/v1/")
                            ? "error"
                            : NamingApi.JSON.readTree(body).get("code").toString();
        } else if (body.startsWith("{")) {
            body = normalize(NamingApi.JSON.readTree(body));
        }
        return response.status() + " " + body;
    }

    private static String normalize(JsonNode json) {
        if (json.isArray()) {
            return json.valueStream()
                    .map(NacosNamingDifferentialTest::normalize)
                    .sorted()
                    .collect(Collectors.joining(",", "[", "]"));
        }
        if (!json.isObject()) {
            return json.toString();
        }
        return json.propertyNames().stream()
                .filter(
                        name ->
                                !json.get(name).isNull()
                                        && !Set.of("lastRefTime", "cacheMillis").contains(name))
                .sorted()
                .map(name -> '"' + name + "\":" + normalize(json.get(name)))
                .collect(Collectors.joining(",", "{", "}"));
    }

    @ParameterizedTest
    @EnumSource(names = {"V2", "V3"})
    @EnabledIfSystemProperty(named = PEER, matches = ".+")
    void grpcClientSeesTheSameInstances(NacosClientVersion version) {
        assertThat(observe(version, node.nacosAddress()))
                .isEqualTo(observe(version, System.getProperty(PEER)));
    }

    private List<String> observe(NacosClientVersion version, String server) {
        List<Object> seen = new ArrayList<>();
        try (var client = StockNacosClient.naming(version, server, "namespace=" + namespace)) {
            NamingWatcher watcher = new NamingWatcher(client, "a:B:");
            for (int port = 1; port <= 2; port++) {
                client.call("registerInstance", "a:B:", NamingApi.IP, port, "east");
                seen.add(watcher.awaitPorts(port));
            }
            List<Object> batch = new ArrayList<>();
            for (Map<String, ?> properties :
                    List.<Map<String, ?>>of(
                            Map.of("instanceId", "own", "weight", 0.001),
                            Map.of("healthy", false, "metadata", Map.of("a", "")),
                            Map.of("enabled", false))) {
                Map<String, Object> all = new HashMap<>(properties);
                all.putAll(
                        Map.of(
                                "ip",
                                NamingApi.IP,
                                "port",
                                3 + batch.size(),
                                "clusterName",
                                "west"));
                batch.add(client.bean("api.naming.pojo.Instance", all));
            }
            client.call("batchRegisterInstance", "a:B:", "DEFAULT_GROUP", batch);
            seen.add(watcher.awaitPorts(3, 4));
            seen.add(client.call("getAllInstances", "a:B:", false));
            seen.add(client.call("getServicesOfServer", 1, 10));
            client.call("registerInstance", "a:B:", NamingApi.IP, 6);
            seen.add(watcher.awaitPorts(6));
            client.call("deregisterInstance", "a:B:", NamingApi.IP, 7);
            seen.add(watcher.awaitPorts());
        }
        return seen.stream().map(value -> normalize(NamingApi.JSON.valueToTree(value))).toList();
    }
}
