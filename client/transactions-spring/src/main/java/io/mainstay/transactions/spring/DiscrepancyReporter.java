package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Discrepancy;
import io.mainstay.transactions.client.TransactionClient;
import io.mainstay.transactions.client.TransactionException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

/// Periodically reports this application's completed branches to the node, and logs a warning for
/// each discrepancy with the node's log. A branch is one service's part of a global transaction.
final class DiscrepancyReporter implements SmartInitializingSingleton, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DiscrepancyReporter.class);

    private final ObjectProvider<TransactionClient> client;
    private final ObjectProvider<DataSource> database;
    private final String service;
    private final Duration interval;
    private @Nullable ScheduledExecutorService scheduler;

    /// @param interval zero disables reports
    DiscrepancyReporter(
            ObjectProvider<TransactionClient> client,
            ObjectProvider<DataSource> database,
            String service,
            Duration interval) {
        this.client = client;
        this.database = database;
        this.service = service;
        this.interval = interval;
    }

    @Override
    public void afterSingletonsInstantiated() {
        DataSource source = database.getIfAvailable();
        if (source == null || interval.isZero()) {
            return;
        }
        ScheduledExecutorService executor =
                Executors.newSingleThreadScheduledExecutor(
                        task -> {
                            Thread daemon = new Thread(task, "mainstay-reports");
                            daemon.setDaemon(true);
                            return daemon;
                        });
        executor.scheduleWithFixedDelay(
                () -> report(source),
                interval.toMillis(),
                interval.toMillis(),
                TimeUnit.MILLISECONDS);
        scheduler = executor;
    }

    private void report(DataSource source) {
        try {
            // Cover two intervals, so that transactions in flight at the last report are checked
            // now.
            for (Discrepancy discrepancy :
                    client.getObject().report(source, service, interval.multipliedBy(2))) {
                LOG.warn(
                        "Transaction {}, branch {}: {}",
                        discrepancy.gid(),
                        discrepancy.branch(),
                        discrepancy.what());
            }
        } catch (TransactionException | SQLException | RuntimeException e) {
            LOG.info("Cannot report completed branches to the node: {}", e.toString());
        }
    }

    @Override
    public void close() {
        ScheduledExecutorService running = scheduler;
        if (running != null) {
            running.shutdownNow();
        }
    }
}
