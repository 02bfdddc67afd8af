package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Barrier;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

/// Runs work behind a barrier, in a transaction of the application: that of the caller, or a new one.
final class TransactionalBarrierRunner {

    private final DataSource database;
    private final TransactionTemplate transactions;

    TransactionalBarrierRunner(DataSource database, PlatformTransactionManager manager) {
        this.database = database;
        this.transactions = new TransactionTemplate(manager);
    }

    @FunctionalInterface
    interface Body {
        @Nullable Object run() throws Throwable;
    }

    /// @param done whether the work was done by this call
    record Result(boolean done, @Nullable Object value) {}

    /// @throws Throwable from the work: nothing of it has happened, the note neither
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
            // In an array, for the lambda.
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

    /// Takes what the work threw out of the transaction, which is rolled back for it.
    private static final class WorkFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        // The work's own, which is serializable as any.
        @SuppressWarnings("serial")
        private final Throwable original;

        WorkFailedException(Throwable original) {
            super(original);
            this.original = original;
        }
    }
}
