package io.mainstay.transactions.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import javax.sql.DataSource;

/// Contract tests for the barrier against a real database. Each database has a subclass.
@Timeout(180)
abstract class BarrierContract {

    @TempDir static Path directory;

    private static TestDatabase database;
    private static DataSource source;
    private static int gids;

    private final String gid = "g" + ++gids;

    static void startDatabase(TestDatabase.Kind kind) throws Exception {
        database = TestDatabase.start(kind, directory);
        source = database.source();
        Barrier.createTable(source);
        Barrier.createTable(source);
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("create table account (gid varchar(99) primary key, amount int)");
        }
    }

    @AfterAll
    static void stopDatabase() throws Exception {
        if (database != null) {
            database.close();
            database = null;
        }
    }

    private boolean call(String type, String op, int change) throws SQLException {
        return Barrier.of("gid=" + gid + "&trans_type=" + type + "&branch_id=01&op=" + op)
                .run(source, connection -> add(connection, change));
    }

    private void add(Connection connection, int change) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            int found =
                    statement.executeUpdate(
                            "update account set amount = amount + %d where gid = '%s'"
                                    .formatted(change, gid));
            if (found == 0) {
                statement.executeUpdate(
                        "insert into account values ('%s', %d)".formatted(gid, change));
            }
        }
    }

    private int amount() throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "select amount from account where gid = '" + gid + "'")) {
            return rows.next() ? rows.getInt(1) : 0;
        }
    }

    @Test
    void duplicateCallRunsOnce() throws SQLException {
        assertThat(call("saga", "action", 5)).isTrue();
        assertThat(call("saga", "action", 5)).isFalse();
        assertThat(amount()).isEqualTo(5);
        assertThat(call("saga", "compensate", -5)).isTrue();
        assertThat(call("saga", "compensate", -5)).isFalse();
        assertThat(amount()).isZero();
    }

    @Test
    void emptyCompensationBlocksLateAction() throws SQLException {
        assertThat(call("tcc", "cancel", -5)).isFalse();
        assertThat(call("tcc", "try", 5)).isFalse();
        assertThat(amount()).isZero();
    }

    @Test
    void failedWorkIsRolledBackAndCanBeRetried() throws SQLException {
        Barrier barrier = Barrier.of(new Barrier.Call("saga", gid, "01", "action"));
        assertThatThrownBy(
                        () ->
                                barrier.run(
                                        source,
                                        connection -> {
                                            add(connection, 5);
                                            throw new SQLException("no money");
                                        }))
                .hasMessage("no money");
        assertThat(amount()).isZero();
        assertThat(call("saga", "action", 5)).isTrue();
    }

    @Test
    void concurrentDuplicatesRunOnce() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(6);
        try {
            add(source, 0);
            List<Future<Boolean>> calls = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                calls.add(threads.submit(() -> call("saga", "action", 5)));
            }
            int done = 0;
            for (Future<Boolean> call : calls) {
                done += call.get() ? 1 : 0;
            }
            assertThat(done).isEqualTo(1);
            assertThat(amount()).isEqualTo(5);
        } finally {
            threads.shutdownNow();
        }
    }

    private void add(DataSource to, int change) throws SQLException {
        try (Connection connection = to.getConnection()) {
            add(connection, change);
        }
    }

    @Test
    void checkBackBeforeCommitAbortsMessage() throws SQLException {
        Barrier question = Barrier.ofMessage(gid);
        assertThat(question.wasCommitted(source)).isFalse();
        assertThat(Barrier.ofMessage(gid).run(source, c -> add(c, 5))).isFalse();
        assertThat(amount()).isZero();
        assertThat(Barrier.ofMessage(gid).wasCommitted(source)).isFalse();
    }

    @Test
    void aCommittedTransactionHasItsMessageSent() throws SQLException {
        assertThat(Barrier.ofMessage(gid).run(source, c -> add(c, 5))).isTrue();
        assertThat(Barrier.ofMessage(gid).wasCommitted(source)).isTrue();
        assertThat(Barrier.ofMessage(gid).wasCommitted(source)).isTrue();
    }

    /// Calls are lost, delayed, duplicated and reordered. The action takes effect only if it
    /// arrives first.
    @Test
    void anyOrderOfCallsLeavesAllOrNothing() throws SQLException {
        SplittableRandom random = new SplittableRandom(42);
        for (int history = 0; history < 60; history++) {
            Call its = new Call("h" + gid + "-" + history);
            boolean acted = false;
            boolean undone = false;
            for (int i = random.nextInt(1, 6); i > 0; i--) {
                boolean undo = random.nextInt(3) == 0;
                boolean expected = undo ? acted && !undone : !acted && !undone;
                assertThat(its.come(undo)).isEqualTo(expected);
                acted |= !undo && !undone;
                undone |= undo;
            }
            assertThat(its.effect).isEqualTo(acted && !undone ? 1 : 0);
        }
    }

    private static final class Call {
        private final String gid;
        private int effect;

        Call(String gid) {
            this.gid = gid;
        }

        boolean come(boolean undo) throws SQLException {
            String op = undo ? "compensate" : "action";
            return Barrier.of(new Barrier.Call("saga", gid, "01", op))
                    .run(source, ignored -> effect += undo ? -1 : 1);
        }
    }

    @Test
    void oldRowsAreDeleted() throws SQLException {
        call("saga", "action", 5);
        assertThat(Barrier.forget(source, Duration.ofDays(30))).isZero();
        assertThat(call("saga", "action", 5)).isFalse();
    }

    @Test
    void queryWithoutBranchFieldsIsRejected() {
        assertThatThrownBy(() -> Barrier.of("gid=1&op=action"))
                .hasMessageContaining("trans_type, gid, branch_id and op are required");
    }

    @Test
    void gidsThatDifferInCaseAreDistinct() throws SQLException {
        for (String each : new String[] {gid + "-a", gid + "-A"}) {
            assertThat(
                            Barrier.of(new Barrier.Call("saga", each, "01", "action"))
                                    .run(source, connection -> {}))
                    .isTrue();
        }
    }
}
