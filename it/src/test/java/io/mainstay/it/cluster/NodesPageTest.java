package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.HeadlessBrowser;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Clicks the actions of the console's nodes page on a real three-node cluster.
@LongTest
@Tag("console")
class NodesPageTest {

    @TempDir Path directory;

    @Test
    void movesAndUnderReplicatedGroupsAreShown() throws Exception {
        try (HeadlessBrowser browser = HeadlessBrowser.open();
                var cluster =
                        TestCluster.embedded(directory, 3, "cluster.copy-bytes-per-second=1MiB")) {
            cluster.awaitBalanced();
            new QueueBacklog(cluster.node(1).amqpPort()).close();
            browser.navigate(cluster.node(1).httpUrl());
            browser.click("Nodes");
            browser.awaitText(".nodes td", "MiB");
            cluster.growTo(5);
            browser.awaitText(".moves td", "copying");
            browser.saveScreenshot(Path.of("target", "nodes-page.png"));
            cluster.stop(3);
            browser.awaitText(".groups .warn", "only 2 in sync");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void nodesAreDrainedBalancedReplacedAndRemoved() throws Exception {
        try (HeadlessBrowser browser = HeadlessBrowser.open();
                TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory)) {
            browser.navigate(cluster.nodes().getFirst().httpUrl());
            browser.click("Nodes");
            browser.awaitText(".verdict", "Any one node may be lost.");

            browser.clickByLabel("Drain three");
            browser.awaitText(".told", "Transferring the leaderships of ");
            browser.awaitText(".nodes .tag", "drained");
            browser.clickByLabel("Undrain three");
            browser.awaitText(".told", " will lead raft groups again within seconds.");

            browser.click("Rebalance\u2026");
            browser.awaitText("dialog", "Rebalance leaders");
            browser.awaitNoText("dialog", "Measuring the load");
            browser.click("Cancel");

            cluster.awaitBalanced();
            browser.click("Move replicas\u2026");
            browser.awaitText("dialog", "No replicas need to move.");
            browser.click("Cancel");

            browser.clickByLabel("Replace three");
            browser.awaitText("dialog li", "A new machine joins");
            browser.click("Replace");
            browser.awaitText(".told", "mainstay start --join");
            browser.awaitText(".nodes .tag", "leaving");
            browser.clickByLabel("Keep three");
            browser.awaitText(".told", " stays in the cluster.");

            browser.clickByLabel("Remove three");
            browser.awaitText("dialog li", "Its process exits");
            browser.click("Remove");
            browser.awaitText(".told", " will be removed when its replicas have moved.");
            browser.awaitNoText(".nodes .name", "three");
            assertThat(browser.errors()).isEmpty();
        }
    }
}
