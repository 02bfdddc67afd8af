package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.redis.RawRedisSocket;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Operates the Redis page on one of three nodes, with a client on another. Saves its views to `target/screenshots`.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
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
}
