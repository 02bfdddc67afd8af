package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.RawMqttClient;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Checks the console's searches, and the reasons that it gives for failures.
@LongTest
@Tag("console")
class ConsoleSearchTest extends ConsoleFixture {
    /// Holds the gateway's port.
    @AutoClose private ServerSocket occupant;

    @Override
    String[] settings() throws Exception {
        occupant = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        return new String[] {"gateway.port=" + occupant.getLocalPort()};
    }

    @Test
    void redisKeyIsFoundAmongMany() throws Exception {
        for (int from = 0; from < 120_000; from += 10_000) {
            String pairs =
                    IntStream.range(from, from + 10_000)
                            .mapToObj(i -> "'key:%d:','v'".formatted(i))
                            .collect(Collectors.joining(","));
            call("POST", "redis/databases/0/command", "{'arguments':['MSET'," + pairs + "]}");
        }
        call(
                "POST",
                "redis/databases/0/command",
                "{'arguments':['MSET','dir\\\\file','v','a*[b','v']}");
        for (String name : List.of("key:119999:", "dir\\file", "a*[b")) {
            open("redis/0?search=" + URLEncoder.encode(name, UTF_8));
            browser.awaitText("tbody tr:first-child .row", name);
        }
        open("redis/0?search=r%5Cfi");
        browser.awaitText("tbody .row", "dir\\file");
        open("redis/0?search=absent");
        browser.awaitText("No key matches the search.");
    }

    @Test
    void mqttSearchIgnoresCaseAndPosition() throws Exception {
        try (var device = new RawMqttClient(node.port("mqtt"), 5)) {
            device.resume("Plant-Sensor-7");
            open("mqtt?find=sensor");
            browser.awaitText("tbody", "Plant-Sensor-7");
            open("mqtt?find=absent");
            browser.awaitText("No client id matches the search.");
        }
    }

    @Test
    void searchSurvivesAVisitAndADeletion() throws Exception {
        for (String name : List.of("app-a", "app-b", "other")) {
            call("PUT", "kv/keys/" + name, "{'value':'1'}");
            channel.queueDeclare(name, true, false, false, null);
        }
        for (String page : List.of("etcd", "queues")) {
            open(page);
            browser.awaitText("tbody", "other");
            browser.type("/app");
            browser.awaitNoText("tbody", "other");
            browser.click("app-a");
            browser.click(page.equals("etcd") ? "Keys" : "All queues");
            browser.click("app-a");
            browser.awaitText("h1", "app-a");
            browser.click("Delete…");
            browser.click("Delete");
            browser.awaitText("tbody", "app-b");
            assertThat(browser.texts("tbody .row")).containsExactly("app-b");
        }
        open("etcd?find=absent");
        browser.awaitText("No key starts with this text.");
    }

    @Test
    void bindSuggestsNamesOfTheChosenKindFromTheWholeList() throws Exception {
        call("PUT", "messaging/vhosts/many", "{}");
        for (int i = 100; i < 210; i++) {
            call("PUT", "messaging/queues/q" + i + "?vhost=many", "{'durable':false}");
        }
        open("exchanges/many/amq.topic");
        browser.click("Bind…");
        browser.fill("destination", "209");
        awaitSuggestion("q209");
        browser.choose("[name=kind]", "exchange");
        browser.fill("destination", "fan");
        awaitSuggestion("amq.fanout");
    }

    private void awaitSuggestion(String name) {
        Conditions.await(
                "the suggestion " + name,
                Duration.ofMinutes(1),
                () ->
                        List.of(name)
                                .equals(
                                        browser.script(
                                                "return [...document.querySelectorAll('datalist option')].map((e) => e.value)")));
    }

    @Test
    void routeTesterExplainsAMissAndAClosedPort() throws Exception {
        call(
                "PUT",
                "gateway/routes/orders",
                "{'uri':'lb://orders','predicates':['Path=/orders/**']}");
        open("routes");
        browser.fill("url", "/other");
        browser.click("Test");
        browser.awaitText(".outcome", "No route has a Path predicate");
        browser.awaitText(".outcome .banner", "not listening");
    }

    @Test
    void errorsOfEverydayTasksAreInChinese() throws Exception {
        call("PUT", "documents/G/app.yaml", "{'content':'a: 1'}");
        try (HeadlessBrowser chinese = HeadlessBrowser.open("zh-CN")) {
            chinese.navigate(node.httpUrl() + "/#/documents/G/app.yaml");
            chinese.click("编辑…");
            for (var error :
                    Map.of(
                                    "a: b: c",
                                    "键值对",
                                    "a:\n  b: 1\n c: 2",
                                    "缩进",
                                    "a: 1\nb\nc: 2",
                                    "缺少冒号",
                                    "a: 'open",
                                    "引号",
                                    "a: 1\na: 2",
                                    "重复")
                            .entrySet()) {
                chinese.fill("content", error.getKey());
                submitDialog(chinese);
                chinese.awaitText("dialog .banner", error.getValue());
            }
            chinese.fill("content", "a: 2");
            submitDialog(chinese);
            chinese.awaitText("dialog [type=submit]", "发布");
            call("PUT", "documents/G/app.yaml", "{'content':'a: 3'}");
            submitDialog(chinese);
            chinese.awaitText("dialog [role=alert]", "已被他人修改");
            chinese.click("取消");

            chinese.awaitText(".payload", "a: 3");
            chinese.click("灰度发布…");
            chinese.fill("addresses", "10.0.0.1，nonsense");
            submitDialog(chinese);
            chinese.awaitText("dialog [role=alert]", "“nonsense”不是 IP 地址");
            chinese.fill("addresses", "10.0.0.1，10.0.0.2");
            chinese.fill("gray", "no name");
            submitDialog(chinese);
            chinese.awaitText("dialog [role=alert]", "名称或取值无效");
        }
    }

    private static void submitDialog(HeadlessBrowser browser) {
        Conditions.await(
                "an enabled button",
                Duration.ofMinutes(1),
                () -> !browser.texts("dialog [type=submit]:enabled").isEmpty());
        browser.script("document.querySelector('dialog form').requestSubmit()");
    }
}
