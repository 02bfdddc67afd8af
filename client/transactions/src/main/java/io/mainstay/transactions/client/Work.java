package io.mainstay.transactions.client;

import java.sql.Connection;
import java.sql.SQLException;

/// The database work of a branch (one service's part of a distributed transaction), run in the
/// connection's current transaction. It must not commit or roll back.
@FunctionalInterface
public interface Work {

    void run(Connection connection) throws SQLException;
}
