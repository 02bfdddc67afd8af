package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.transactions.client.TransactionClient;

import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Transfers money with sagas and TCC through dtm's own Java client while the node and the bank are
/// killed. No effect may be lost or applied twice.
@Timeout(value = 20 * 60)
class TransfersTest {

    private static final boolean LONG = Boolean.getBoolean("mainstay.long");
    private static final int TRANSFERS = TestScale.of(200, 2_000, 6_000);
    private static final int KILLS = TestScale.of(1, 4, 12);
    private static final int CLERKS = 8;
    private static final Duration TIMEOUT = Duration.ofMinutes(LONG ? 15 : 3);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    @TempDir Path directory;

    private final int bankPort = ReservedPorts.reserve();

    private JavaProcess startBank() {
        JavaProcess bank =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "bank",
                                JavaProcess.sameJava(),
                                JavaProcess.quickStartFlags("96m"),
                                System.getProperty("java.class.path"),
                                BankService.class.getName(),
                                List.of("" + bankPort, database()),
                                directory.resolve("bank.log")));
        Conditions.await(
                "the bank to open",
                TIMEOUT,
                () -> TestHttp.get("http://127.0.0.1:" + bankPort + "/ready").status() == 200);
        return bank;
    }

    private String database() {
        return directory.resolve("bank").toString();
    }

    private JavaProcess startClerks(NodeProcess node) {
        return JavaProcess.start(
                new JavaProcess.Command(
                        "clerks",
                        JavaProcess.sameJava(),
                        JavaProcess.quickStartFlags("128m"),
                        JavaProcess.classpathOf(ExamplePaths.dtm()),
                        "io.mainstay.example.dtm.Transfers",
                        List.of(
                                "127.0.0.1:" + node.dtmPort(),
                                "http://127.0.0.1:" + bankPort,
                                "" + TRANSFERS,
                                "" + CLERKS),
                        directory.resolve("clerks.log")));
    }

    private static long reportedTransfers(JavaProcess clerks) {
        return clerks.log().lines().filter(line -> line.startsWith("transfer-")).count();
    }

    @Test
    void noEffectIsLostOrDoubled() throws Exception {
        JavaProcess bank = startBank();
        try (NodeProcess node =
                        NodeProcess.start(
                                directory.resolve("node"),
                                "transactions.retry-ms=200",
                                "transactions.retry-max-ms=1000",
                                "transactions.request-timeout-ms=1000",
                                "transactions.timeout-ms=3000");
                JavaProcess clerks = startClerks(node)) {
            for (int kill = 1; kill <= KILLS; kill++) {
                long until = (long) TRANSFERS * kill / (KILLS + 1);
                Conditions.await("transfers", TIMEOUT, () -> reportedTransfers(clerks) >= until);
                node.kill();
                node.restart();
                bank.kill();
                bank = startBank();
            }
            Conditions.await("the clerks' end", TIMEOUT, () -> clerks.log().contains("\ndone"));
            assertThat(clerks.log()).doesNotContain("given up");
            Map<String, String> ends = new HashMap<>();
            Conditions.await(
                    "the end of all transfers", TIMEOUT, () -> haveEnded(node.dtmPort(), ends));
            bank.kill();
            assertThat(ends.values()).contains("succeed", "failed");
            check(ends);
            reconcile(node);
        } finally {
            bank.close();
        }
    }

    /// Records the final status of each transfer in `ends`. A transfer that never began has no
    /// entry.
    private static boolean haveEnded(int port, Map<String, String> ends) throws Exception {
        for (int i = 0; i < TRANSFERS; i++) {
            String gid = "transfer-" + i;
            if (ends.containsKey(gid)) {
                continue;
            }
            TestHttp.Response response =
                    TestHttp.get(
                            "http://127.0.0.1:%d/api/dtmsvr/query?gid=%s".formatted(port, gid));
            JsonNode transaction = JSON.readTree(response.body()).get("transaction");
            String status = transaction.isNull() ? "none" : transaction.get("status").asString();
            if (!List.of("succeed", "failed", "none").contains(status)) {
                return false;
            }
            ends.put(gid, status);
        }
        return true;
    }

    /// Checks that the bank's records match the transaction log, and that reconciliation detects a
    /// lost record.
    private void reconcile(NodeProcess node) throws Exception {
        TransactionClient client = TransactionClient.to("http://127.0.0.1:" + node.dtmPort());
        String service = "http://127.0.0.1:" + bankPort;
        JdbcConnectionPool database = BankService.open(database());
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            assertThat(client.report(database, service, Duration.ofHours(1))).isEmpty();
            String lost = text(statement, "select max(gid) from barrier where op = 'confirm'");
            statement.executeUpdate(
                    "delete from barrier where gid = '%s' and branch_id = '01' and op = 'confirm'"
                            .formatted(lost));
            assertThat(client.report(database, service, Duration.ofHours(1)))
                    .singleElement()
                    .satisfies(
                            found -> {
                                assertThat(found.gid()).isEqualTo(lost);
                                assertThat(found.branch()).isEqualTo("01");
                                assertThat(found.what()).contains("'confirm'");
                            });
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/transaction-differences").body())
                    .contains(lost);
        } finally {
            database.dispose();
        }
    }

    private static String text(Statement statement, String sql) throws SQLException {
        try (ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }

    private void check(Map<String, String> ends) throws SQLException {
        Map<String, Integer> effects = new HashMap<>();
        JdbcConnectionPool database = BankService.open(database());
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            ResultSet sum = statement.executeQuery("select sum(balance) from account");
            assertThat(sum.next()).isTrue();
            assertThat(sum.getInt(1)).isEqualTo(10_000);
            ResultSet rows =
                    statement.executeQuery(
                            "select gid, branch, sum(amount) from change group by gid, branch");
            while (rows.next()) {
                effects.put(rows.getString(1) + " " + rows.getString(2), rows.getInt(3));
            }
        } finally {
            database.dispose();
        }
        Map<String, Integer> wrong = new HashMap<>();
        for (int i = 0; i < TRANSFERS; i++) {
            String gid = "transfer-" + i;
            int amount = "succeed".equals(ends.get(gid)) ? 1 + i % 7 : 0;
            int left = effects.getOrDefault(gid + " 01", 0);
            int came = effects.getOrDefault(gid + " 02", 0);
            if (left != -amount || came != amount) {
                wrong.put(gid + " " + ends.get(gid), left);
            }
        }
        assertThat(wrong).isEmpty();
    }
}
