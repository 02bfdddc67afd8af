package io.mainstay.transactions.client;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;

import javax.sql.DataSource;

/// The table of barriers, and what databases differ in.
final class BarrierTable {

    private static final String COLUMNS =
            "barrier (trans_type, gid, branch_id, op, barrier_id, reason) values (?, ?, ?, ?, ?, ?)";

    private BarrierTable() {}

    /// The statement that adds a row, or finds that it is there.
    ///
    /// PostgreSQL gives a whole transaction up after an error, so it must not come to one; others tell it with an error that costs the statement only.
    static String insertSql(Connection connection) throws SQLException {
        boolean postgres =
                connection.getMetaData().getDatabaseProductName().equalsIgnoreCase("PostgreSQL");
        return "insert into " + COLUMNS + (postgres ? " on conflict do nothing" : "");
    }

    /// Whether a row with that key is there.
    static boolean isDuplicate(SQLException failed) {
        String state = failed.getSQLState();
        // H2 and others say it by the state, MySQL and MariaDB by their own number below a state of
        // all constraints.
        return "23505".equals(state) || "23000".equals(state) && failed.getErrorCode() == 1062;
    }

    static void create(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    """
                    create table if not exists barrier (
                      trans_type varchar(45) not null,
                      gid varchar(128) not null,
                      branch_id varchar(128) not null,
                      op varchar(45) not null,
                      barrier_id varchar(45) not null,
                      reason varchar(45) not null,
                      create_time timestamp default current_timestamp not null,
                      primary key (gid, branch_id, op, barrier_id)
                    )
                    """);
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        }
    }

    static int deleteOlderThan(DataSource database, Duration olderThan) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement delete =
                        connection.prepareStatement("delete from barrier where create_time < ?")) {
            delete.setTimestamp(1, Timestamp.from(Instant.now().minus(olderThan)));
            int deleted = delete.executeUpdate();
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
            return deleted;
        }
    }
}
