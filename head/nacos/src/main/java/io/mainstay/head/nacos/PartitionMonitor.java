package io.mainstay.head.nacos;

import io.mainstay.configuration.api.Documents;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.nacos.transport.NacosServer;
import io.mainstay.head.web.FeatureEventLoops;
import io.vertx.core.Vertx;

import java.util.concurrent.atomic.AtomicInteger;

/// Sends gRPC clients to their next server while this node cannot reach a majority. They would otherwise stay,
/// because their health checks succeed, and miss every change. A client keeps its connection until it has
/// another. Thread-safe.
final class PartitionMonitor implements AutoCloseable {
    private static final long INTERVAL_MS = 3_000;

    /// Outlasts an election.
    private static final int FAILURES_PER_RESET = 3;

    private final Documents documents;
    private final NacosServer server;
    private final Vertx vertx;
    private final AtomicInteger failures = new AtomicInteger();
    private final long timer;

    PartitionMonitor(HeadContext context, NacosServer server) {
        this.documents = context.services().get(Documents.class);
        this.server = server;
        this.vertx =
                context.services().get(FeatureEventLoops.class).of(FeatureEventLoops.Feature.NACOS);
        this.timer = vertx.setPeriodic(INTERVAL_MS, _ -> check());
    }

    private void check() {
        if (server.hasConnections()) {
            documents.read(
                    Runnable::run, reader -> onChecked(reader.isCurrent()), _ -> onChecked(false));
        }
    }

    private void onChecked(boolean isCurrent) {
        if (isCurrent) {
            failures.set(0);
        } else if (failures.incrementAndGet() % FAILURES_PER_RESET == 0) {
            server.resetConnections();
        }
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
