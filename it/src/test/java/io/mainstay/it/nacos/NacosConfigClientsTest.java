package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Stock configuration clients and scripts against a node in another process.
class NacosConfigClientsTest {
    private static final String CONFIGS = "/v1/cs/configs";
    private static NodeProcess node;
    private static NacosScriptClient script;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home);
        script = new NacosScriptClient(node.nacosAddress());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static void awaitLast(List<String> received, String content) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(received).last().isEqualTo(content));
    }

    @ParameterizedTest
    @EnumSource
    void listenerFollowsPublishBetaAndRemoval(NacosClientVersion version) {
        String group = version.name();
        String name = CONFIGS + "?dataId=orders.yaml&group=" + group;
        try (var client =
                StockNacosClient.config(
                        version, node.nacosAddress(), "username=any", "password=any")) {
            assertThat(client.get("orders.yaml", group)).isNull();
            List<String> received = client.listen("orders.yaml", group);
            String content = "\uFEFFname: \"订单 😀\"\r\nrate: 5% + a&b=\\\n";
            assertThat(client.publish("orders.yaml", group, content)).isTrue();
            assertThat(client.get("orders.yaml", group)).isEqualTo(content);
            assertThat(script.ok("GET " + name).text()).isEqualTo(content);
            awaitLast(received, content);

            script.ok("POST " + name + " content=others", "betaIps", "192.0.2.1");
            assertThat(client.get("orders.yaml", group)).isEqualTo(content);
            script.ok("POST " + name + " content=beta", "betaIps", "192.0.2.1,127.0.0.1");
            awaitLast(received, "beta");
            script.ok("DELETE " + name + "&beta=true");
            awaitLast(received, content);

            assertThat(client.call("removeConfig", "orders.yaml", group)).isEqualTo(true);
            awaitLast(received, null);
            assertThat(received).containsExactly(content, "beta", content, null);
        }
    }

    @ParameterizedTest
    @EnumSource
    void largestDocumentStaysInItsNamespace(NacosClientVersion version) {
        String largest = "单".repeat((1 << 20) / 3);
        try (var client =
                StockNacosClient.config(version, node.nacosAddress(), "namespace=" + version)) {
            List<String> received = client.listen("large", "G");
            assertThat(client.publish("large", "G", largest)).isTrue();
            awaitLast(received, largest);
            assertThat(client.publish("large", "G", largest + "单")).isFalse();
            assertThat(script.send("GET " + CONFIGS + "?dataId=large&group=G").status())
                    .isEqualTo(404);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"V2", "V3"})
    void compareAndSetAndLabels(NacosClientVersion version) {
        String group = version.name();
        String name = CONFIGS + "?dataId=cas&group=" + group;
        try (var client =
                StockNacosClient.config(
                        version, node.nacosAddress(), "nacos.app.conn.labels=tag=canary")) {
            assertThat(client.call("publishConfigCas", "cas", group, "one", "0")).isEqualTo(true);
            assertThat(client.call("publishConfigCas", "cas", group, "lost", "0")).isEqualTo(false);
            String md5 = script.ok("GET " + name).headers().firstValue("Content-MD5").orElseThrow();
            assertThat(client.call("publishConfigCas", "cas", group, "two", md5)).isEqualTo(true);

            List<String> received = client.listen("cas", group);
            script.ok("POST " + name + " content=tagged&tag=canary");
            awaitLast(received, "tagged");
            assertThat(script.ok("GET " + name).text()).isEqualTo("two");
            assertThat(script.ok("GET " + name.replace("?", "/listener?")).text())
                    .contains("127.0.0.1");
            script.ok("DELETE " + name + "&tag=canary");
            awaitLast(received, "two");
        }
    }

    @Test
    void historyRowOfAnUpdateHasThePreviousContent() {
        String name = "?dataId=history&group=G";
        script.ok("POST /v2/cs/config" + name + " content=one");
        script.ok("POST /v2/cs/config" + name + " content=two");
        JsonNode rows = script.ok("GET /v2/cs/history/list" + name).json();
        assertThat(rows.findValuesAsString("opType")).containsExactly("U", "I");
        String update = rows.at("/data/pageItems/0/id").asString();
        assertThat(
                        script.ok("GET /v1/cs/history" + name + "&nid=" + update)
                                .json()
                                .path("content")
                                .asString())
                .isEqualTo("one");
    }

    @Test
    void scriptExportsImportsClonesAndRemoves() {
        script.ok("POST /v1/console/namespaces customNamespaceId=from&namespaceName=Staging");
        script.ok("POST " + CONFIGS + " tenant=from&group=G&dataId=a.yaml&type=yaml&content=a");
        script.ok("POST " + CONFIGS + " tenant=from&group=G&dataId=b.json&content=b");
        script.ok("POST " + CONFIGS + " tenant=to&group=G&dataId=b.json&content=kept");
        byte[] zip = script.ok("GET " + CONFIGS + "?exportV2=true&tenant=from&ids=").body();
        String target = CONFIGS + "?import=true&namespace=to&policy=";
        assertThat(script.upload(target + "ABORT", new byte[1]).status())
                .as("a failed import, which must not block the next")
                .isEqualTo(400);
        assertThat(
                        script.upload(target + "ABORT", zip)
                                .json()
                                .at("/data/failData/0/dataId")
                                .asString())
                .isEqualTo("b.json");
        assertThat(search("tenant=to", "content")).containsExactly("kept");
        assertThat(script.upload(target + "SKIP", zip).json().at("/data/skipCount").asInt())
                .isOne();
        assertThat(search("tenant=to", "content")).containsExactly("a", "kept");
        script.upload(target + "OVERWRITE", zip);
        assertThat(search("tenant=to", "content")).containsExactly("a", "b");
        assertThat(search("tenant=to&dataId=*.yaml", "type")).containsExactly("yaml");

        List<String> ids = search("tenant=from", "id");
        script.send(
                "POST",
                CONFIGS + "?clone=true&tenant=to",
                "application/json",
                "[{\"cfgId\":%s,\"dataId\":\"c\"}]".formatted(ids.getFirst()).getBytes(UTF_8));
        assertThat(search("tenant=to&dataId=c", "content")).containsExactly("a");

        assertThat(script.send("DELETE /v1/console/namespaces?namespaceId=from").status())
                .isEqualTo(500);
        assertThat(script.ok("GET /v1/console/namespaces").text()).contains("Staging");
        script.ok("DELETE " + CONFIGS + "?delType=ids&ids=" + String.join(",", ids));
        script.ok("DELETE /v1/console/namespaces?namespaceId=from");
        assertThat(script.ok("GET /v1/console/namespaces").text()).doesNotContain("Staging");
        assertThat(search("tenant=to", "id")).hasSize(3);
    }

    private static List<String> search(String query, String field) {
        return script.ok("GET " + CONFIGS + "?search=blur&" + query)
                .json()
                .findValuesAsString(field);
    }

    @Test
    void pollWithoutAChangeEndsEmpty() {
        assertThat(
                        script.ok(
                                        "POST "
                                                + CONFIGS
                                                + "/listener Listening-Configs=none%02G%02%01",
                                        "Long-Pulling-Timeout",
                                        "1")
                                .body())
                .isEmpty();
    }

    @Test
    void invalidPublishStoresNothing() {
        String name = CONFIGS + "?dataId=invalid&group=G";
        for (String form :
                List.of(
                        "content=",
                        "content=%B6%A9%B5%A5",
                        "content=5%",
                        "content=a&schema=s",
                        "content=a&tenant=a/b",
                        "content=a&betaIps=,")) {
            assertThat(script.send("POST " + name + " " + form).status()).as(form).isEqualTo(400);
        }
        assertThat(
                        script.send("POST " + name + " content=a", "Origin", "http://other.example")
                                .status())
                .isEqualTo(403);
        assertThat(script.send("GET " + name).status()).isEqualTo(404);
    }
}
