package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.etcd.EtcdJsonClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Operates the pages of etcd and Consul. Saves their views to `target/screenshots`.
@LongTest
@Tag("console")
class ConsoleKvTest {
    private static final String MARKUP = "<b>a/?&%</b>";

    @Test
    void keysAreShownAsTextEditedAndDeleted(@TempDir Path directory) throws Exception {
        try (HeadlessBrowser browser = HeadlessBrowser.open();
                TestNode node = EmbeddedNode.start(directory, EtcdJsonClient.ENABLED)) {
            EtcdJsonClient etcd = EtcdJsonClient.of(node);
            etcd.ok("lease/grant", "{'ID':255,'TTL':3600}");
            etcd.ok("kv/put", "{'key':</db/leader>,'value':<pg-1>,'lease':255}");
            etcd.put("/db/config", "ttl: 30\nloop_wait: 10");
            browser.resizeWidth(1360);
            browser.navigate(node.httpUrl() + "/#/etcd");
            browser.awaitText("tbody", "pg-1");
            browser.saveScreenshots("etcd-keys");

            browser.click("/db/config");
            browser.click("Edit…");
            etcd.put("/db/config", "ttl: 40");
            browser.fill("value", "ttl: 50");
            browser.click("Save");
            browser.awaitText("dialog", "meanwhile");
            browser.click("Cancel");
            browser.awaitText("ttl: 40");
            browser.click("Edit…");
            browser.fill("value", "ttl: 60");
            browser.click("Save");
            browser.awaitText("main section", "ttl: 60");
            browser.saveScreenshots("etcd-key");
            assertThat(EtcdJsonClient.text(etcd.get("/db/config").get("value")))
                    .isEqualTo("ttl: 60");

            browser.click("etcd");
            browser.click("Leases");
            browser.awaitText("tbody", "3,600 s");
            browser.click("Delete…");
            browser.click("Delete");
            browser.awaitText("No leases.");
            assertThat(etcd.get("/db/leader").isMissingNode()).isTrue();

            browser.click("Consul");
            browser.awaitText("consul.enabled");
            browser.click("New key…");
            browser.fill("key", MARKUP);
            browser.fill("value", MARKUP);
            browser.click("Create");
            browser.awaitText("main section", MARKUP);
            browser.click("Consul");
            browser.awaitText("tbody", MARKUP);
            browser.click("Delete…");
            browser.click("Delete");
            browser.awaitText("consul.enabled");
        }
    }
}
