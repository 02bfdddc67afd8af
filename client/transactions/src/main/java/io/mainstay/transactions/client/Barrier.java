package io.mainstay.transactions.client;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

import javax.sql.DataSource;

/// Lets a branch do its work once, whatever calls come twice, too late or in the wrong order.
///
/// Each call leaves a row in a table beside the data, in the same database transaction as the work. So it is known of each call
/// - whether it came before: then nothing is done again;
/// - whether it undoes what never happened (an action that was lost): then there is nothing to undo, and the row that is left
/// - keeps the lost action from happening when it comes at last.
///
/// The row is committed in all these cases. The table is that of dtm's barriers, see [#createTable].
///
/// ```java
/// Barrier barrier = Barrier.of(request.getQueryString());
/// barrier.run(dataSource, connection -> reserve(connection, order));
/// ```
/// Made for one call of a branch, used by its thread.
public final class Barrier {

    /// What a compensation undoes, by dtm's words.
    private static final Map<String, String> COMPENSATED_OP =
            Map.of("cancel", "try", "compensate", "action", "rollback", "action");

    /// dtm's words for the local transaction of a message's sender.
    private static final String MESSAGE = "msg";

    private static final String MESSAGE_BRANCH = "00";
    private static final String ROLLED_BACK = "rollback";

    private final Call call;
    private int count;

    /// Which call of which branch it is.
    ///
    /// @param type `saga`, `tcc`, `xa` or `msg`
    /// @param op what the branch is asked to do, as `action`
    public record Call(String type, String gid, String branch, String op) {

        public Call {
            if (type.isEmpty() || gid.isEmpty() || branch.isEmpty() || op.isEmpty()) {
                throw new IllegalArgumentException(
                        "Not a branch call: trans_type, gid, branch_id and op are required, but got "
                                + type
                                + ", "
                                + gid
                                + ", "
                                + branch
                                + ", "
                                + op);
            }
        }
    }

    private Barrier(Call call) {
        this.call = call;
    }

    public static Barrier of(Call call) {
        return new Barrier(call);
    }

    /// Of the call that a service was sent.
    ///
    /// @param query of its address, still encoded: `gid=…&trans_type=…&branch_id=…&op=…`
    /// @throws IllegalArgumentException if it is none
    public static Barrier of(@Nullable String query) {
        Map<String, String> fields = QueryStringCodec.parse(query);
        return new Barrier(
                new Call(
                        fields.getOrDefault("trans_type", ""),
                        fields.getOrDefault("gid", ""),
                        fields.getOrDefault("branch_id", ""),
                        fields.getOrDefault("op", "")));
    }

    /// Of the local transaction that a message follows.
    static Barrier ofMessage(String gid) {
        return new Barrier(new Call(MESSAGE, gid, MESSAGE_BRANCH, MESSAGE));
    }

    public Call call() {
        return call;
    }

    /// Does the work in a transaction of its own, unless it was done or must not be done any more.
    ///
    /// @return whether it was done now
    /// @throws SQLException from the work or the database: everything is rolled back, and the branch should be called again
    public boolean run(DataSource database, Work work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try {
                boolean done = run(connection, work);
                connection.commit();
                return done;
            } catch (SQLException | RuntimeException | Error failed) {
                rollBack(connection, failed);
                throw failed;
            } finally {
                connection.setAutoCommit(autoCommit);
            }
        }
    }

    private static void rollBack(Connection connection, Throwable reason) {
        try {
            connection.rollback();
        } catch (SQLException e) {
            reason.addSuppressed(e);
        }
    }

    /// The same in a transaction that the caller has begun and commits, also if this returns false: the row must stay.
    public boolean run(Connection connection, Work work) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalArgumentException(
                    "The barrier requires a transaction, but the connection is in auto-commit mode");
        }
        count++;
        String compensatedOp = COMPENSATED_OP.get(call.op());
        boolean emptyCompensation = compensatedOp != null && insert(connection, compensatedOp, call.op());
        boolean first = insert(connection, call.op(), call.op());
        if (emptyCompensation || !first) {
            return false;
        }
        work.run(connection);
        return true;
    }

    /// Answers a node that asks the sender of a message what became of its local transaction. If that is not committed by now, it never will be.
    ///
    /// @return whether the message is to be sent
    public boolean wasCommitted(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try {
                count = 1;
                // Waits for the local transaction if that is under way, since both want the same
                // row.
                insert(connection, MESSAGE, ROLLED_BACK);
                boolean committed = !ROLLED_BACK.equals(reason(connection));
                connection.commit();
                return committed;
            } catch (SQLException | RuntimeException | Error failed) {
                rollBack(connection, failed);
                throw failed;
            } finally {
                connection.setAutoCommit(autoCommit);
            }
        }
    }

    private String reason(Connection connection) throws SQLException {
        String sql =
                "select reason from barrier where gid = ? and branch_id = ? and op = ? and barrier_id = ?";
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setString(1, call.gid());
            select.setString(2, call.branch());
            select.setString(3, MESSAGE);
            select.setString(4, barrierId());
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() ? rows.getString(1) : "";
            }
        }
    }

    private String barrierId() {
        return String.format("%02d", count);
    }

    /// Whether the row is new.
    private boolean insert(Connection connection, String op, String reason) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement(BarrierTable.insertSql(connection))) {
            insert.setString(1, call.type());
            insert.setString(2, call.gid());
            insert.setString(3, call.branch());
            insert.setString(4, op);
            insert.setString(5, barrierId());
            insert.setString(6, reason);
            return insert.executeUpdate() > 0;
        } catch (SQLException failed) {
            if (BarrierTable.isDuplicate(failed)) {
                return false;
            }
            throw failed;
        }
    }

    /// Makes the table `barrier` if it is not there: call it when the service starts.
    public static void createTable(DataSource database) throws SQLException {
        BarrierTable.create(database);
    }

    /// Deletes rows of calls that came long ago. Keep them for longer than a transaction may take with all its tries: a month is plenty.
    ///
    /// @return how many
    public static int forget(DataSource database, Duration olderThan) throws SQLException {
        return BarrierTable.deleteOlderThan(database, olderThan);
    }
}
