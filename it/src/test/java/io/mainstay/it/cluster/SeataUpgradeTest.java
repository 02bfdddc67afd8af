package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.CliRunner;
import io.mainstay.it.transactions.SeataFixture;
import io.mainstay.it.upgrade.Release;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Runs Seata's real client during an upgrade from 0.2.0: beside nodes of that release, at format
/// level 4 on upgraded nodes, and after `finalize`.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class SeataUpgradeTest {

    @TempDir Path directory;

    @Test
    void transactionsAndSagasEndInEveryStageOfAnUpgrade() throws Exception {
        String released = Release.V0_2_0.classpath();
        List<TestHost> hosts = List.of(TestHost.local(), TestHost.local(), TestHost.local());
        try (TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(
                                released,
                                directory.resolve("cluster"),
                                hosts,
                                "cluster.replicas=true");
                SeataFixture seata = new SeataFixture(directory, false)) {
            List<NodeProcess> nodes = cluster.nodes();
            NodeProcess node = nodes.getFirst();
            String addresses =
                    nodes.stream()
                            .map(each -> "127.0.0.1:" + each.seataPort())
                            .collect(
                                    Collectors.joining(
                                            ";", "seata.service.grouplist.default=", ""));

            upgrade(cluster, node);
            JavaProcess application = seata.start(addresses);
            for (int i = 0; i < 6; i++) {
                String xid = seata.run("at/updateOneRow?rollback").xid();
                SeataFixture.awaitStatus(node, xid, "failed");
            }
            assertThat(seata.sql("select amount from stock where id = 1")).containsExactly("0");
            application.kill();

            upgrade(cluster, nodes.get(1));
            upgrade(cluster, nodes.get(2));
            seata.start(addresses);
            runSaga(seata, node, "succeeds", "succeeded", "A B");
            runSaga(seata, node, "fails", "failed", "A B undoB undoA");
            runSaga(seata, node, "failsToCompensate", "failed", "A B undoB undoA undoA");
            runSaga(seata, node, "failsUncaught", "succeeded", "A B B");
            runSaga(seata, node, "hangs", "failed", "A B hang undoB undoA");
            assertThatThrownBy(() -> seata.run("actions/tcc?commit"))
                    .hasMessageContaining("TCC branch update error");

            CliRunner.Result finalized =
                    new CliRunner(directory)
                            .run(Map.of("MAINSTAY_SERVER", node.httpUrl()), "cluster", "finalize");
            assertThat(finalized.exitCode()).as(finalized.toString()).isZero();
            runSaga(seata, node, "hangsForward", "succeeded", "A B hang B");
            String xid = seata.run("actions/tcc?commit").xid();
            SeataFixture.awaitStatus(node, xid, "succeeded");
            assertThat(seata.call("actions/events?" + xid)).isEqualTo("[confirm:seven]");
        }
    }

    private static void upgrade(TestCluster<NodeProcess> cluster, NodeProcess node) {
        assertThat(node.terminate()).isTrue();
        node.restart(JavaProcess.sameClasspath());
        cluster.awaitVoters();
    }

    private static void runSaga(
            SeataFixture seata, NodeProcess node, String saga, String status, String events)
            throws Exception {
        seata.call("sagas/start?" + saga);
        SeataFixture.awaitStatus(node, seata.sagaXid(saga), status);
        assertThat(String.join(" ", seata.sagaEvents(saga))).isEqualTo(events);
    }
}
