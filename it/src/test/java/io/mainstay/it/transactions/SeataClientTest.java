package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.transactions.SeataFixture.Result;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Seata's newest starter, which compresses its requests and finds the node in the znode tree.
@Timeout(600)
@Tag("seata")
class SeataClientTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir static Path directory;

    private static SeataFixture seata;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node =
                EmbeddedNode.start(
                        directory.resolve("node"),
                        "seata.registry.types=zk,eureka",
                        "seata.undo-log.clean-interval-ms=2000");
        seata = new SeataFixture(directory, false);
        seata.start(
                "seata.registry.type=zk",
                "seata.registry.zk.server-addr=127.0.0.1:" + node.zooKeeperPort(),
                "seata.registry.zk.connect-timeout=60000",
                "seata.transport.compressor=gzip");
        // The first saga loads the engine's classes, before the others' timeouts run.
        seata.call("sagas/start?succeeds");
        SeataFixture.awaitStatus(node, seata.sagaXid("succeeds"), "succeeded");
        for (String saga :
                List.of("hangs", "hangsForward", "failsToCompensate", "failsUncaught", "fails")) {
            seata.call("sagas/start?" + saga);
        }
    }

    @AfterAll
    static void stop() {
        if (seata != null) {
            seata.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "succeeds, succeeded, A B",
        "fails, failed, A B undoB undoA",
        "failsToCompensate, failed, A B undoB undoA undoA",
        "failsUncaught, succeeded, A B B",
        "hangs, failed, A B hang undoB undoA",
        "hangsForward, succeeded, A B hang B"
    })
    void sagaEndsOnlyAfterItsStepsEnd(String saga, String status, String events) throws Exception {
        String shown = SeataFixture.awaitStatus(node, seata.sagaXid(saga), status);
        assertThat(String.join(" ", seata.sagaEvents(saga))).isEqualTo(events);
        assertThat(shown).contains("\"mode\":\"saga\"");
    }

    @ParameterizedTest
    @CsvSource({
        "tcc?commit, succeeded, tcc, [confirm:seven]",
        "tcc?rollback, failed, tcc, [cancel:seven]",
        "annotatedSaga?commit, succeeded, saga, []",
        "annotatedSaga?rollback, failed, saga, [compensate:eight]"
    })
    void addedContextReachesTheSecondPhase(
            String scenario, String status, String mode, String events) throws Exception {
        String xid = seata.run("actions/" + scenario).xid();
        assertThat(SeataFixture.awaitStatus(node, xid, status))
                .contains("\"mode\":\"" + mode + "\"");
        assertThat(seata.call("actions/events?" + xid)).isEqualTo(events);
        assertThat(xid).startsWith("127.0.0.1:" + node.seataPort() + ":");
    }

    @Test
    @LongTest
    void moreThan200BranchesAreRolledBack() throws Exception {
        String xid = seata.run("at/insertOneByOne?rollback").xid();
        assertThat(SeataFixture.awaitStatus(node, xid, "failed"))
                .contains("\"branches\":210", "\"mode\":\"at\"");
        assertThat(seata.sql("select id from sold")).isEmpty();
    }

    /// The rollback postpones the client's next heartbeat beyond its own read timeout.
    @Test
    @LongTest
    void aSlowRollbackAfterSlowWorkGetsItsResponse() throws Exception {
        // Requests of the sagas would keep the connection busy.
        SeataFixture.awaitStatus(node, seata.sagaXid("hangs"), "failed");
        SeataFixture.awaitStatus(node, seata.sagaXid("hangsForward"), "succeeded");
        Result result = seata.run("at/insertSlowly?rollback");
        assertThat(result.end()).isIn("Rollbacked", "RollbackRetrying");
        SeataFixture.awaitStatus(node, result.xid(), "failed");
        assertThat(seata.sql("select id from slow")).isEmpty();
    }

    @Test
    void thousandsOfRowsAreLockedAndReleased() throws Exception {
        assertThat(seata.run("at/updateAllRows?commit").end()).isEqualTo("Committed");
        assertThat(seata.run("at/updateAllRows?commit").end()).isEqualTo("Committed");
        assertThat(seata.sql("select sum(amount) from wide")).containsExactly("16000");
    }

    @Test
    void aLockConflictLetsTheOwnerRollBack() throws Exception {
        Result result = seata.run("at/conflictWithRollback?rollback");
        assertThat(result.end()).isEqualTo("LockWaitTimeoutException");
        SeataFixture.awaitStatus(node, result.xid(), "failed");
        assertThat(seata.sql("select amount from stock where id = 2")).containsExactly("0");
    }

    @Test
    void aDirtyWriteIsNamedAndAStopIsNoRollback() throws Exception {
        String xid = seata.run("at/dirtyWrite?rollback").xid();
        String url = node.httpUrl() + "/api/v1/transactions/" + xid;
        Conditions.await(
                "the dirty write", TIMEOUT, () -> TestHttp.get(url).body().contains("dirty write"));
        assertThat(TestHttp.call("POST", url + "/stop", "{\"reason\":\"repaired\"}").body())
                .contains("\"stopped\":true");
        assertThat(seata.sql("select amount from stock where id = 1")).containsExactly("2");
    }

    @Test
    void onlyOldUndoLogsAreDeleted() throws Exception {
        String row = "(%1$d, 'left', '', '', 1, now() - interval %1$d day, now())";
        seata.sql("insert into undo_log values " + row.formatted(5) + ", " + row.formatted(10));
        Conditions.await(
                "the cleanup",
                TIMEOUT,
                () ->
                        seata.sql("select branch_id from undo_log where xid = 'left'")
                                .equals(List.of("5")));
    }

    @Test
    void theNodeIsAnInstanceInTheServiceRegistry() {
        Conditions.await(
                "the registration",
                TIMEOUT,
                () ->
                        TestHttp.get(node.eurekaUrl() + "apps/DEFAULT")
                                .body()
                                .contains("127.0.0.1:default:" + node.seataPort()));
    }
}
