package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Operates the console on three nodes, before and after one of them stops.
@LongTest
@Tag("console")
class ConsoleClusterTest {
    @AutoClose private final HeadlessBrowser browser = HeadlessBrowser.open();
    @AutoClose private TestCluster<EmbeddedNode> cluster;

    private void open(String page) {
        browser.navigate(cluster.node(2).httpUrl() + "/#/" + page);
    }

    private void call(String method, String path, String body) throws Exception {
        var response =
                TestHttp.call(
                        method,
                        cluster.node(2).httpUrl() + "/api/v1/" + path,
                        body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isIn(200, 201);
    }

    @Test
    void pagesAndNodeActionsWorkWithOneNodeDown(@TempDir Path home) throws Exception {
        cluster = TestCluster.embedded(home, 3);
        cluster.awaitBalanced();
        call("PUT", "messaging/topics/orders", "{'partitions':3}");
        call(
                "POST",
                "messaging/topics/orders/records",
                "{'records':[{'payload':'a','partition':0},{'payload':'b','partition':1},{'payload':'c','partition':2}]}");
        call("PUT", "messaging/queues/work", "{}");
        call("PUT", "messaging/queues/done", "{}");
        everyNodeShowsTheMemberOfEachPartition();
        drainAndRebalance();

        cluster.stop(3);
        drainDoesNotWaitForTheDownNode();
        outageIsShown();
        everyPageLoads();
        writesSucceed();
        downNodeIsReplacedKeptAndRemoved();

        cluster.stop(1);
        open("documents");
        browser.awaitText("main > .banner", "may be out of date");
        assertThat(browser.errors()).allMatch(line -> line.contains("Failed to load resource"));
    }

    private void everyNodeShowsTheMemberOfEachPartition() {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + cluster.node(1).kafkaPort(),
                        "group.id",
                        "audit",
                        "client.id",
                        "auditor",
                        "enable.auto.commit",
                        false);
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            Conditions.await(
                    "the assignment",
                    Duration.ofMinutes(1),
                    () -> {
                        consumer.poll(Duration.ofMillis(100));
                        return consumer.assignment().size() == 3;
                    });
            for (EmbeddedNode node : cluster.nodes()) {
                browser.navigate(node.httpUrl() + "/#/topics/groups/audit");
                browser.awaitText("[data-label=member]", "auditor");
                assertThat(browser.texts("[data-label=lag]")).containsExactly("1", "1", "1");
            }
        }
    }

    private void drainAndRebalance() {
        open("nodes");
        browser.clickByLabel("Drain n3");
        browser.awaitText(".nodes tr:last-child .tag", "drained");
        browser.clickByLabel("Undrain n3");
        browser.awaitNoText(".nodes", "drained");
        browser.click("Move replicas…");
        browser.awaitNoText("dialog", "Querying the nodes…");
        assertThat(browser.texts("dialog [type=submit]:disabled")).containsExactly("Move");
        browser.click("Cancel");
        browser.click("Rebalance…");
        browser.awaitText("dialog", "load");
        browser.awaitNoText("dialog", "Measuring");
        assertThat(browser.texts("dialog .bad")).isEmpty();
        browser.click("Cancel");
    }

    private void drainDoesNotWaitForTheDownNode() {
        browser.awaitText(".nodes tr:last-child", "already down");
        browser.clickByLabel("Drain n1");
        Conditions.await(
                "no leader on n1",
                Duration.ofMinutes(1),
                () -> browser.texts(".nodes [data-label=leads]").getFirst().equals("0"));
        browser.clickByLabel("Undrain n1");
        browser.awaitNoText(".nodes", "drained");
    }

    private void outageIsShown() throws Exception {
        browser.awaitText(".nodes tr:last-child", "already down");
        browser.awaitText(".nodes tr:first-child .stop", "No:");
        browser.saveScreenshots("nodes-one-down");
        open("overview");
        browser.awaitText(".health .banner", "n3");
        browser.saveScreenshots("overview-one-down");
        open("queues/%2F/work");
        browser.awaitText("[aria-label=Replicas] tr", "down");
        open("topics/topics/orders/partitions");
        browser.awaitText(".replica", "n3 (out of sync)");
    }

    private void everyPageLoads() {
        for (String page : browser.texts(".head nav a")) {
            browser.click(page);
            browser.awaitText("h1", page);
            Conditions.await(
                    "the content of " + page,
                    Duration.ofMinutes(1),
                    () -> !browser.texts("main .panel").isEmpty());
            browser.awaitNoText("main", "Allowed: a retry");
        }
    }

    private void writesSucceed() {
        open("queues/%2F/work");
        browser.click("Publish…");
        browser.click("Publish");
        browser.awaitText("Published to 1 queue.");
        browser.click("Move messages…");
        browser.fill("target", "done");
        browser.click("Move");
        browser.awaitText("1 message moved");

        open("etcd");
        browser.click("New key…");
        browser.fill("key", "during-outage");
        browser.fill("value", "stored");
        browser.click("Create");
        browser.awaitText(".payload", "stored");
    }

    private void downNodeIsReplacedKeptAndRemoved() throws Exception {
        open("nodes");
        browser.clickByLabel("Remove n1");
        browser.awaitNoText("dialog", "Querying the nodes…");
        browser.saveScreenshots("remove-live-node");
        assertThat(browser.texts("dialog [type=submit]:disabled")).containsExactly("Remove");
        browser.click("Cancel");

        browser.clickByLabel("Replace n3");
        confirmPlan("Replace");
        browser.awaitText(".told", "mainstay start --join");
        browser.clickByLabel("Keep n3");
        browser.awaitText(".told", "stays in the cluster");

        browser.clickByLabel("Remove n3");
        confirmPlan("Remove");
        browser.awaitText(".title p", "2 nodes");
    }

    private void confirmPlan(String action) throws Exception {
        browser.awaitText("dialog [type=submit]:enabled", action);
        browser.saveScreenshots("plan-" + action);
        browser.script("document.querySelector('[name=lose]')?.click()");
        browser.click(action);
    }
}
