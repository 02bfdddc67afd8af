package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;

/// Operates the Documents page on one of three nodes, with Nacos clients on the others. Saves each view in
/// both themes to `target/screenshots`.
@LongTest
@Tag("console")
class ConsoleDocumentsTest {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final String ORDERS =
            "\uFEFF# 订单 <b>service</b>\r\nspring:\r\n  datasource:\r\n    url: jdbc:mysql://db/orders\r\norders:\r\n  limit: 10\r\n";

    @TempDir static Path directory;
    private static TestCluster<EmbeddedNode> cluster;
    private static HeadlessBrowser browser;
    private static StockNacosClient client;

    @BeforeAll
    static void start() throws Exception {
        browser = HeadlessBrowser.open();
        browser.resizeWidth(1360);
        cluster = TestCluster.embedded(directory, 3);
        cluster.awaitBalanced();
        client = StockNacosClient.config(NacosClientVersion.V2, cluster.node(1).nacosAddress());
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.<AutoCloseable>asList(client, browser, cluster)) {
            if (each != null) {
                each.close();
            }
        }
    }

    @AfterEach
    void noScriptFailed() {
        assertThat(browser.errors())
                .allMatch(
                        error ->
                                error.contains("status of 409")
                                        || error.contains("registry/events"));
    }

    private static void open(String path) {
        browser.navigate(cluster.node(2).httpUrl() + "/#/documents" + path);
    }

    private static void capture(String name, String selector, String text) throws IOException {
        browser.awaitText(selector, text);
        browser.saveScreenshots("document-" + name);
    }

    private static void append(String text) {
        browser.awaitText("dialog[open]", "Byte order mark");
        browser.script(
                "const area = document.querySelector('textarea'); area.focus(); area.selectionStart = area.value.length");
        browser.type(text);
    }

    private static void submit(String button) {
        browser.click(button);
        browser.awaitNoText("dialog", "Cancel");
    }

    @Test
    void documentIsEditedReleasedAndRolledBackByteForByte() throws Exception {
        open("");
        browser.click("New document…");
        browser.fill("document", "orders.yaml");
        browser.fill("description", "Order service");
        browser.fill("content", "orders:\n  limit: 1\n  limit: 2\n");
        browser.click("Review");
        capture("invalid", "dialog .bad", "Line 3");
        browser.upload(
                "file",
                Files.writeString(
                        directory.resolve("gbk"), ORDERS.substring(1), Charset.forName("GBK")));
        browser.awaitText("dialog [role=alert]", "GBK");
        browser.upload("file", Files.writeString(directory.resolve("utf8"), ORDERS));
        browser.click("Review");
        submit("Publish");

        browser.click("Edit…");
        append("  retries: 3\n");
        browser.press(Keys.ESCAPE);
        browser.click("Review");
        capture("edit", ".added", "retries");
        submit("Publish");
        String edited = ORDERS + "  retries: 3\r\n";
        assertThat(client.get("orders.yaml", GROUP)).isEqualTo(edited);

        client.listen("orders.yaml", GROUP);
        try (var canary =
                StockNacosClient.config(
                        NacosClientVersion.V2,
                        cluster.node(3).nacosAddress(),
                        "nacos.app.conn.labels=zone=east")) {
            browser.awaitText(".payload", "retries");
            browser.click("Gray release…");
            browser.fill("labels", "zone=east");
            append("  express: true\n");
            browser.click("Review");
            submit("Publish");
            capture("gray", ".added", "express");
            assertThat(canary.get("orders.yaml", GROUP)).contains("express");
            assertThat(client.get("orders.yaml", GROUP)).isEqualTo(edited);
            canary.listen("orders.yaml", GROUP);
            browser.click("Clients");
            capture("clients", "tbody", "gray: beta");
        }
        browser.click("Content");
        browser.click("Promote…");
        submit("Promote");
        assertThat(client.get("orders.yaml", GROUP)).isEqualTo(edited + "  express: true\r\n");

        browser.click("History");
        browser.awaitText("tbody", "promoted");
        capture("history", ".added", "express");
        browser.script("document.querySelector('tbody tr:last-child .row').click()");
        browser.click("Roll back to this…");
        browser.awaitText("dialog .removed", "retries");
        submit("Roll back");
        assertThat(client.get("orders.yaml", GROUP)).isEqualTo(ORDERS);
    }

    @Test
    void editorLosesNeitherLineEndingsNorConcurrentChangesSilently() {
        client.publish("mixed", GROUP, "a\r\nb\n");
        open("/DEFAULT_GROUP/mixed");
        browser.awaitText("h1", "mixed");
        browser.click("Edit…");
        browser.fill("description", "only metadata");
        browser.click("Review");
        submit("Publish");
        assertThat(client.get("mixed", GROUP)).isEqualTo("a\r\nb\n");

        browser.awaitText(".facts", "only metadata");
        browser.click("Edit…");
        append("c");
        browser.click("Review");
        browser.awaitText("dialog [role=alert]", "mixed line endings");
        browser.choose("[name=ending]", "LF");
        browser.click("Review");
        browser.awaitText(".added", "c");
        client.publish("mixed", GROUP, "concurrent");
        browser.click("Publish");
        browser.click("Review");
        browser.awaitText(".removed", "concurrent");
        browser.script("document.querySelector('[name=replace]').click()");
        submit("Publish");
        assertThat(client.get("mixed", GROUP)).isEqualTo("a\nb\nc");
    }

    @Test
    void exportRestoresADeletedDocument() throws Exception {
        client.publish("flow-rules.json", "SENTINEL_GROUP", "[]\r\n");
        open("");
        browser.click("Export…");
        // Captures the download instead of saving it.
        browser.script(
                "URL.createObjectURL = (blob) => { blob.arrayBuffer().then((zip) => window.zip = btoa(String.fromCharCode(...new Uint8Array(zip)))); return '#' }; HTMLAnchorElement.prototype.click = () => {}");
        submit("Download");
        Conditions.await(
                "the download",
                Duration.ofMinutes(1),
                () -> browser.script("return window.zip") != null);
        Path zip =
                Files.write(
                        directory.resolve("export.zip"),
                        Base64.getDecoder()
                                .decode(
                                        (String)
                                                browser.script(
                                                        "delete HTMLAnchorElement.prototype.click; return window.zip")));
        browser.click("flow-rules.json");
        browser.click("Delete…");
        submit("Delete");
        assertThat(client.get("flow-rules.json", "SENTINEL_GROUP")).isNull();

        browser.click("All documents");
        browser.click("Import…");
        browser.awaitText("dialog", "Zip file");
        browser.upload("zip", zip);
        browser.click("Review");
        capture("import", "dialog", "1 created");
        submit("Import");
        capture("list", "tbody", "flow-rules.json");
        assertThat(client.get("flow-rules.json", "SENTINEL_GROUP")).isEqualTo("[]\r\n");
    }
}
