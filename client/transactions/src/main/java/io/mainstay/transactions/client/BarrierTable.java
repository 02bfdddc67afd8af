package io.mainstay.transactions.client;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

import javax.sql.DataSource;

/// The SQL for the table in which [Barrier] records the calls of transaction branches to
/// deduplicate them. Covers the differences between databases.
final class BarrierTable {

    private static final String COLUMNS =
            "barrier (trans_type, gid, branch_id, op, barrier_id, reason) values (?, ?, ?, ?, ?, ?)";

    private BarrierTable() {}

    /// Returns the statement that inserts a row or detects that it already exists.
    ///
    /// PostgreSQL aborts the whole transaction on an error, so its statement must avoid the
    /// conflict. Other databases report a duplicate key with an error that fails only the
    /// statement.
    static String insertSql(Connection connection) throws SQLException {
        boolean postgres =
                connection.getMetaData().getDatabaseProductName().equalsIgnoreCase("PostgreSQL");
        return "insert into " + COLUMNS + (postgres ? " on conflict do nothing" : "");
    }

    /// Whether the exception is a duplicate key error.
    static boolean isDuplicate(SQLException failed) {
        String state = failed.getSQLState();
        // H2 and others have a specific SQL state. MySQL and MariaDB use the generic constraint
        // violation state with a vendor code.
        return "23505".equals(state) || "23000".equals(state) && failed.getErrorCode() == 1062;
    }

    static boolean isMysql(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName().toLowerCase(Locale.ROOT);
        return product.contains("mysql") || product.contains("mariadb");
    }

    /// MySQL's default collation would take keys that differ in case for duplicates.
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
                    """
                            + (isMysql(connection)
                                    ? "character set utf8mb4 collate utf8mb4_bin"
                                    : ""));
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
