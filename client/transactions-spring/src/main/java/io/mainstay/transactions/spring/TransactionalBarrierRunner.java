package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Barrier;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

/// Runs work idempotently, in the caller's database transaction or in a new one. A [Barrier]
/// inserts a row in the same transaction, so that duplicated or reordered calls are skipped.
final class TransactionalBarrierRunner {

    private final DataSource database;
    private final TransactionTemplate transactions;

    TransactionalBarrierRunner(DataSource database, PlatformTransactionManager manager) {
        this.database = database;
        this.transactions = new TransactionTemplate(manager);
    }

    /// Returns a template whose statements join the current transaction.
    JdbcOperations jdbc() {
        return new JdbcTemplate(database);
    }

    @FunctionalInterface
    interface Body {
        @Nullable Object run() throws Throwable;
    }

    /// @param done whether this call ran the work
    record Result(boolean done, @Nullable Object value) {}

    /// @throws Throwable the work's exception; the work and the barrier row are both rolled back
    Result run(Barrier barrier, Body body) throws Throwable {
        try {
            Result result = transactions.execute(status -> inTransaction(barrier, body));
            return result == null ? new Result(false, null) : result;
        } catch (WorkFailedException thrown) {
            throw thrown.original;
        }
    }

    private Result inTransaction(Barrier barrier, Body body) {
        Connection connection = DataSourceUtils.getConnection(database);
        try {
            // An array, so that the lambda can assign it.
            @Nullable Object[] value = {null};
            boolean done = barrier.run(connection, same -> value[0] = runWrapped(body));
            return new Result(done, value[0]);
        } catch (SQLException e) {
            throw new WorkFailedException(e);
        } finally {
            DataSourceUtils.releaseConnection(connection, database);
        }
    }

    private static @Nullable Object runWrapped(Body body) {
        try {
            return body.run();
        } catch (Throwable e) {
            throw new WorkFailedException(e);
        }
    }

    /// Carries the work's exception out of the transaction, and causes the rollback.
    private static final class WorkFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        // Every Throwable is serializable.
        @SuppressWarnings("serial")
        private final Throwable original;

        WorkFailedException(Throwable original) {
            super(original);
            this.original = original;
        }
    }
}
