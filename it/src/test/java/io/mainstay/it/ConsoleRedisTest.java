package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/// Operates the Redis page on one of three nodes, with a client on another. Saves its views to `target/screenshots`.
@LongTest
@Tag("console")
class ConsoleRedisTest {

    @Test
    void keysAreFoundShownAndDeleted(@TempDir Path directory) throws Exception {
        try (HeadlessBrowser browser = HeadlessBrowser.open();
                TestCluster<EmbeddedNode> cluster = TestCluster.embedded(directory, 3);
                RawRedisSocket client = new RawRedisSocket(cluster.node(1).redisPort())) {
            cluster.awaitBalanced();
            browser.resizeWidth(1360);
            String page = cluster.node(2).httpUrl() + "/#/redis";
            browser.navigate(page);
            browser.awaitText("No keys.");
            client.call(
                    "MULTI",
                    "SET 'cart/1?&' '{\"item\":\"<b>tea</b>\"}' EX 5000",
                    "HSET \"lock:\\xac\" holder 1",
                    "SET '' nameless",
                    "EVAL \"for i = 1, 150 do redis.call('zadd', 'ranking', i, 'player' .. i) end\" 0",
                    "SELECT 1",
                    "EVAL \"for i = 1, 3000 do redis.call('set', 'stock:' .. i, i) end\" 0",
                    "EXEC",
                    "SELECT 0");
            browser.awaitText("tbody", "ranking");
            browser.saveScreenshots("redis-keys");

            browser.click("cart/1?&");
            browser.awaitText(".payload", "\"item\": \"<b>tea</b>\"");
            browser.click("Database 0");
            browser.awaitText("tbody", "ranking");
            browser.script("document.querySelector('tbody .row').click()");
            browser.awaitText(".payload", "nameless");
            browser.click("Database 0");
            browser.click("ranking");
            browser.click("Next");
            browser.awaitText("tbody", "player150");
            browser.saveScreenshots("redis-value");
            browser.click("Database 0");
            browser.click("lock:\\xac");
            browser.awaitText("tbody", "holder");
            browser.click("Delete…");
            browser.click("Delete");
            browser.awaitText("tbody", "ranking");
            assertThat(client.call("KEYS lock*")).isEqualTo("*0");

            browser.click("Database 1");
            browser.click("Next");
            browser.awaitText("Page 2");
            browser.type("/k:2999");
            browser.awaitText("tbody tr:only-child", "stock:2999");

            browser.click("Eviction…");
            browser.choose("[name=eviction]", "allkeys-lrm");
            browser.click("Save");
            browser.awaitText(".facts", "allkeys-lrm");
            browser.click("Memory limit…");
            browser.fill("limit", "32");
            browser.click("Save");
            browser.awaitNoText("dialog", "Cancel");
            assertThat(client.call("SELECT 1", "DBSIZE", "CONFIG GET maxmemory*"))
                    .contains("33554432", "allkeys-lrm");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void keysAreCreatedEditedAndQueried(@TempDir Path directory) throws Exception {
        try (HeadlessBrowser browser = HeadlessBrowser.open();
                EmbeddedNode node = EmbeddedNode.start(directory);
                RawRedisSocket client = new RawRedisSocket(node.redisPort())) {
            browser.navigate(node.httpUrl() + "/#/redis");
            for (String type : List.of("hash", "list", "set", "zset", "stream")) {
                editCollection(browser, type);
            }
            assertThat(
                            client.call(
                                    "HGET hash 2",
                                    "LINDEX list 0",
                                    "SISMEMBER set c",
                                    "ZSCORE zset c",
                                    "XLEN stream"))
                    .isEqualTo("c | c | :1 | 2 | :1");
            assertThat(client.call("TTL set")).matches(":\\d{4}");

            browser.fill("command", "SET note \"a b\\r\\n\\xff\" EX 5000\n");
            browser.awaitText("[role=log]", "OK");
            browser.click("note");
            browser.click("Edit…");
            browser.awaitText("dialog", "Save");
            browser.type("!");
            submit(browser, "Save");
            assertThat(client.call("STRLEN note")).isEqualTo(":7");
            browser.click("Change TTL…");
            browser.fill("ttl", "");
            submit(browser, "Save");
            assertThat(client.call("TTL note")).isEqualTo(":-1");
            assertThat(browser.errors()).isEmpty();

            browser.click("Edit…");
            client.call("SET note theirs");
            browser.awaitText(".payload", "theirs");
            browser.fill("value", "mine");
            browser.click("Save");
            browser.awaitText("dialog [role=alert]", "was changed");
            browser.saveScreenshots("redis-conflict");
            submit(browser, "Cancel");

            browser.click("Database 0");
            browser.fill("command", "SUBSCRIBE news\n");
            browser.awaitText("[role=log]", "redis-cli");
            browser.fill("command", "flushall\n");
            submit(browser, "Cancel");
            assertThat(client.call("GET note")).isEqualTo("theirs");
        }
    }

    /// Creates a key that is named after its type, adds an element, removes one and edits the other.
    private static void editCollection(HeadlessBrowser browser, String type) {
        boolean hasLabel = !type.equals("list") && !type.equals("set");
        browser.click("New key…");
        browser.fill("name", type);
        browser.choose("[name=type]", type);
        browser.fill("ttl", "5000");
        fillElement(browser, hasLabel, "1", "a");
        submit(browser, "Create");
        browser.click("Add…");
        fillElement(browser, hasLabel, "2", "b");
        submit(browser, "Add");
        browser.awaitText(".facts", "Length\n2");
        browser.click("Remove…");
        submit(browser, "Remove");
        browser.awaitText(".facts", "Length\n1");
        if (!type.equals("stream")) {
            browser.click("Edit…");
            fillElement(browser, hasLabel, "2", "c");
            submit(browser, "Save");
        }
        browser.click("Database 0");
    }

    private static void fillElement(
            HeadlessBrowser browser, boolean hasLabel, String label, String value) {
        if (hasLabel) {
            browser.fill("label", label);
        }
        browser.fill("value", value);
    }

    private static void submit(HeadlessBrowser browser, String button) {
        browser.click(button);
        browser.awaitNoText("dialog", "Cancel");
    }
}
