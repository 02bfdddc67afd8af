package io.mainstay.transactions.client;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

import javax.sql.DataSource;

/// Makes a transaction branch idempotent, even if its calls are duplicated, delayed or reordered.
///
/// Each call inserts a row into a table in the service's own database, in the same transaction as
/// the work. The rows handle three cases:
/// - A duplicate call does nothing.
/// - A compensation whose action never ran (an empty compensation) does nothing.
/// - An action that arrives after its compensation finds the compensation's row and does nothing.
///
/// The row is committed in all these cases. The table is compatible with dtm's barrier table; see
/// [#createTable].
///
/// ```java
/// Barrier barrier = Barrier.of(request.getQueryString());
/// barrier.run(dataSource, connection -> reserve(connection, order));
/// ```
/// Create one barrier for each call of a branch. Not thread-safe.
public final class Barrier {

    /// Maps each compensating op to the op that it undoes, in dtm's terms.
    private static final Map<String, String> COMPENSATED_OP =
            Map.of("cancel", "try", "compensate", "action", "rollback", "action");

    /// dtm's constants for the local transaction of a message's sender.
    private static final String MESSAGE = "msg";

    private static final String MESSAGE_BRANCH = "00";
    private static final String ROLLED_BACK = "rollback";

    private final Call call;
    private int count;

    /// Identifies one call of one branch.
    ///
    /// @param type `saga`, `tcc`, `xa` or `msg`
    /// @param op the requested operation, such as `action`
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

    /// Creates the barrier for an incoming branch call.
    ///
    /// @param query the request's query string, still URL-encoded:
    ///     `gid=…&trans_type=…&branch_id=…&op=…`
    /// @throws IllegalArgumentException if the query does not describe a branch call
    public static Barrier of(@Nullable String query) {
        Map<String, String> fields = QueryStringCodec.parse(query);
        return new Barrier(
                new Call(
                        fields.getOrDefault("trans_type", ""),
                        fields.getOrDefault("gid", ""),
                        fields.getOrDefault("branch_id", ""),
                        fields.getOrDefault("op", "")));
    }

    /// Creates the barrier for the local transaction of a transactional message.
    static Barrier ofMessage(String gid) {
        return new Barrier(new Call(MESSAGE, gid, MESSAGE_BRANCH, MESSAGE));
    }

    public Call call() {
        return call;
    }

    /// Runs the work in a new transaction, unless it has already run or must no longer run.
    ///
    /// @return whether this call ran the work
    /// @throws SQLException from the work or the database; everything is rolled back, and the
    ///     branch should be retried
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

    /// Runs the work in the caller's transaction, unless it has already run or must no longer run.
    /// The caller must commit even if this returns false, so that the barrier row is kept.
    public boolean run(Connection connection, Work work) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalArgumentException(
                    "The barrier requires a transaction, but the connection is in auto-commit mode");
        }
        count++;
        String compensatedOp = COMPENSATED_OP.get(call.op());
        boolean emptyCompensation =
                compensatedOp != null && insert(connection, compensatedOp, call.op());
        boolean first = insert(connection, call.op(), call.op());
        if (emptyCompensation || !first) {
            return false;
        }
        work.run(connection);
        return true;
    }

    /// Handles the node's check-back for a transactional message: returns whether the sender's
    /// local transaction committed. If it has not committed by now, this call prevents it from ever
    /// committing.
    ///
    /// @return whether the message must be sent
    public boolean wasCommitted(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try {
                count = 1;
                // Blocks while the local transaction is in progress, because both insert the same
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

    /// Inserts a barrier row. Returns false if it already exists.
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

    /// Creates the table `barrier` if it does not exist. Call it when the service starts.
    public static void createTable(DataSource database) throws SQLException {
        BarrierTable.create(database);
    }

    /// Deletes old barrier rows. Keep rows for longer than a transaction can take with all its
    /// retries; a month is plenty.
    ///
    /// @return the number of deleted rows
    public static int forget(DataSource database, Duration olderThan) throws SQLException {
        return BarrierTable.deleteOlderThan(database, olderThan);
    }
}
