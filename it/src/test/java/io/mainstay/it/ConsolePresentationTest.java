package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.it.stomp.RawStompClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.Map;

/// Tests the console's languages, its tiles and highlighting, and how it shows Nacos services and replicas.
@LongTest
@Tag("console")
class ConsolePresentationTest {

    @AutoClose private static HeadlessBrowser browser;
    @AutoClose private static EmbeddedNode node;

    @BeforeAll
    static void start(@TempDir Path home) {
        browser = HeadlessBrowser.open();
        node = EmbeddedNode.start(home);
    }

    private static void put(String path, Map<String, Object> body) throws Exception {
        TestHttp.Response response =
                TestHttp.call(
                        "PUT",
                        node.httpUrl() + "/api/v1/" + path,
                        JsonMapper.shared().writeValueAsString(body));
        assertThat(response.status()).as(response.body()).isBetween(200, 299);
    }

    private static void open(String path) {
        browser.navigate(node.httpUrl() + "/#/" + path);
    }

    @Test
    void languageFollowsTheBrowserUntilOneIsChosen() throws Exception {
        // This name is also a message.
        put("messaging/queues/Delete", Map.of());
        try (HeadlessBrowser chinese = HeadlessBrowser.open("fr,zh-CN,en")) {
            chinese.navigate(node.httpUrl());
            chinese.awaitText(".events", "节点已启动");
            assertThat(chinese.script("return document.documentElement.lang")).isEqualTo("zh-CN");
            for (String page : chinese.texts(".head nav a")) {
                chinese.click(page);
                chinese.awaitText("h1", page);
            }
            chinese.click("节点");
            chinese.awaitText(".verdict", "单节点");
            chinese.click("队列");
            chinese.click("Delete");
            chinese.click("删除…");
            chinese.awaitText("dialog", "将删除队列 Delete 及其绑定和 0 条消息。");
            chinese.click("取消");

            chinese.choose(".language select", "en");
            chinese.awaitText("All queues");
            chinese.navigate(node.httpUrl());
            chinese.awaitText("h1", "Overview");
            assertThat(chinese.script("return document.documentElement.lang")).isEqualTo("en");
            assertThat(chinese.errors()).isEmpty();
        }
    }

    @Test
    void tilesCountKeysAndClients() throws Exception {
        try (var redis = new RawRedisSocket(node.redisPort());
                var stomp = new RawStompClient(node.port("stomp"))) {
            redis.call("SET a 1", "SELECT 3", "SET b 2");
            stomp.connect("");
            put("kv/keys/a?store=etcd", Map.of("value", "1"));
            put("kv/keys/b?store=etcd", Map.of("value", "2"));
            put("kv/keys/c?store=consul", Map.of("value", "3"));
            open("overview");
            browser.awaitText(".tiles > div", "Redis keys\n2");
            browser.awaitText(".tiles > div", "STOMP\n1");
            browser.awaitText(".tiles > div", "etcd keys\n2");
            browser.awaitText(".tiles > div", "Consul keys\n1");
            browser.click("etcd keys");
            browser.awaitText("h1", "etcd");
            open("overview");
            browser.click("Consul keys");
            browser.awaitText("h1", "Consul");
        }
    }

    @Test
    void tilesOfAViewerCountConnectionsInsteadOfKeys(@TempDir Path home) throws Exception {
        try (EmbeddedNode closed = EmbeddedNode.start(home)) {
            String users = closed.httpUrl() + "/api/v1/users/";
            TestHttp.call("PUT", users + "root", "{\"password\":\"root password\"}");
            TestHttp.Response created =
                    TestHttp.call(
                            "PUT",
                            users + "eve",
                            "{\"password\":\"eve password\",\"role\":\"VIEWER\"}",
                            "application/json",
                            "Authorization",
                            "Basic cm9vdDpyb290IHBhc3N3b3Jk");
            assertThat(created.status()).as(created.body()).isEqualTo(201);
            try (HeadlessBrowser viewer = HeadlessBrowser.open()) {
                viewer.navigate(closed.httpUrl());
                viewer.awaitText("h1", "Sign in");
                viewer.fill("user", "eve");
                viewer.fill("password", "eve password");
                viewer.click("Sign in");
                viewer.awaitText(".tiles > div", "etcd\n0");
                viewer.awaitText(".tiles > div", "Consul\n0");
                assertThat(viewer.errors()).noneMatch(line -> line.contains("kv/keys"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "yaml,key,greeting: <b>hi</b>",
        "properties,key,greeting=<b>hi</b>",
        "json,property,{\"greeting\": \"<b>hi</b>\"}",
        "xml,tag,<greeting><b>hi</b></greeting>"
    })
    void documentsAreHighlightedAsText(String extension, String token, String content)
            throws Exception {
        String path = "documents/DEFAULT_GROUP/shop." + extension;
        put(path, Map.of("content", content));
        open(path);
        browser.awaitText(".payload", content);
        browser.awaitText(".payload [data-token=" + token + "]", "greeting");
        browser.click("Edit…");
        browser.awaitText("dialog[open]", "Review");
        browser.script(
                "const area = document.querySelector('textarea'); area.focus(); area.select()");
        browser.type(content.replace("greeting", "welcome"));
        browser.awaitText("dialog [data-token=" + token + "]", "welcome");
        assertThat(browser.texts("main b")).isEmpty();
        browser.click("Cancel");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void nacosServiceKeepsItsSpellingGroupClusterAndWeight() throws Exception {
        String instance =
                "http://"
                        + node.nacosAddress()
                        + "/nacos/v1/ns/instance?serviceName=Shop@@orderService&clusterName=east&cluster=east&ephemeral=false&ip=127.0.0.1&port="
                        + node.redisPort();
        assertThat(TestHttp.call("POST", instance + "&weight=0.125", "").status()).isEqualTo(200);
        open("registry");
        browser.click("orderService");
        browser.awaitText(".detail .nacos-group", "Shop");
        browser.awaitText(".detail td", "east");
        browser.awaitText("[data-label=weight]", "0.125");

        browser.click("127.0.0.1:" + node.redisPort());
        browser.click("Change weight…");
        browser.fill("weight", "2.5");
        browser.click("Change");
        browser.awaitText("[data-label=weight]", "2.5");
        assertThat(TestHttp.get(instance).body()).contains("\"weight\":2.5");
    }

    @Test
    void nacosTableFitsASmallLaptop() throws Exception {
        String instance =
                "/nacos/v1/ns/instance?serviceName=payment-service&ephemeral=true&enabled=false&ip=127.100.100.100&port=18080";
        assertThat(TestHttp.call("POST", "http://" + node.nacosAddress() + instance, "").status())
                .isEqualTo(200);
        browser.resizeWidth(1280);
        open("registry");
        browser.click("payment-service");
        browser.awaitText(".detail td", "DEFAULT");
        browser.saveScreenshots("nacos-service");
        assertThat(
                        browser.script(
                                "const table = document.querySelector('.detail .scroll'); return table.scrollWidth - table.clientWidth"))
                .isEqualTo(0L);
    }

    @Test
    void topicOnOneNodeHasOneReplica() throws Exception {
        put("messaging/topics/sales", Map.of("partitions", 2, "replicationFactor", 3));
        open("topics");
        browser.awaitText("[data-label=replicas]", "1");
        browser.click("sales");
        browser.awaitText(".facts", "Replicas\n1");
    }
}
