package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.transactions.SeataFixture.Result;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Seata's real client in a cluster, after a crash, and in an old version.
@Timeout(900)
@LongTest
@Tag("seata")
class SeataFaultsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    @Test
    void aClusterLosesNoBranchAndRecoversTheSagaOfACrashedApplication() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory.resolve("cluster"));
                SeataFixture seata = new SeataFixture(directory, false)) {
            NodeProcess node = cluster.nodes().getFirst();
            String addresses =
                    cluster.nodes().stream()
                            .map(each -> "127.0.0.1:" + each.seataPort())
                            .collect(
                                    Collectors.joining(
                                            ";", "seata.service.grouplist.default=", ""));
            JavaProcess first =
                    seata.start(
                            addresses,
                            "seata.transport.compressor=lz4",
                            "seata.client.load-balance.type=RandomLoadBalance");
            String xid = seata.run("actions/concurrentBranches?commit").xid();
            assertThat(SeataFixture.awaitStatus(node, xid, "succeeded"))
                    .contains("\"branches\":600");
            assertThat(seata.call("actions/events?" + xid).split(",", -1)).hasSize(600);

            seata.call("sagas/start?succeeds");
            SeataFixture.awaitStatus(node, seata.sagaXid("succeeds"), "succeeded");
            seata.call("sagas/start?hangs");
            Conditions.await(
                    "the second step", TIMEOUT, () -> seata.sagaEvents("hangs").contains("hang"));
            first.kill();
            seata.start(addresses, "seata.transport.compressor=zstd");
            SeataFixture.awaitStatus(node, seata.sagaXid("hangs"), "failed");
            assertThat(seata.sagaEvents("hangs"))
                    .startsWith("A", "B", "hang", "undoB")
                    .endsWith("undoA");

            // The default load balancer looks for the node that an xid names.
            assertThat(seata.run("actions/tcc?commit").end()).isEqualTo("Committed");
            assertThat(seata.log()).doesNotContain("not found seata-server channel");
        }
    }

    @Test
    void anAccessKeyAdmitsBothConnectionsOfAnApplication() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                SeataFixture seata = new SeataFixture(directory, false)) {
            seata.start(
                    "seata.service.grouplist.default=127.0.0.1:" + node.seataPort(),
                    "seata.access-key=" + SeataFixture.addUser(node),
                    "seata.secret-key=unused");
            assertThat(seata.run("at/updateOneRow?commit").end()).isEqualTo("Committed");
            assertThat(seata.run("at/updateOneRow?rollback").end()).startsWith("Rollback");
            Conditions.await(
                    "the rollback",
                    TIMEOUT,
                    () -> seata.sql("select amount from stock where id = 1").equals(List.of("1")));
        }
    }

    @Test
    void theOldStarterFindsTheNodeByEurekaAndDecodesALockConflict() throws Exception {
        try (NodeProcess node =
                        NodeProcess.start(
                                directory.resolve("node"), "seata.registry.types=eureka");
                SeataFixture seata = new SeataFixture(directory, true)) {
            Conditions.await(
                    "the registration",
                    TIMEOUT,
                    () -> TestHttp.get(node.eurekaUrl() + "apps").body().contains("DEFAULT"));
            seata.start(
                    "seata.registry.type=eureka",
                    "seata.registry.eureka.service-url=" + node.eurekaUrl(),
                    "seata.client.rm.lock.retry-policy-branch-rollback-on-conflict=false",
                    "seata.transport.compressor=zip");
            Result result = seata.run("at/conflictWithRollback?rollback");
            assertThat(result.end()).isEqualTo("LockWaitTimeoutException");
            SeataFixture.awaitStatus(node, result.xid(), "failed");
            assertThat(seata.sql("select amount from stock where id = 2")).containsExactly("0");

            assertThat(seata.run("at/insertOneByOne?commit").end()).isEqualTo("Committed");
            assertThat(seata.sql("select id from sold")).hasSize(210);
        }
    }
}
