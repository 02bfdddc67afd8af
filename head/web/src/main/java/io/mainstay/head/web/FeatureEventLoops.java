package io.mainstay.head.web;

import io.vertx.core.Vertx;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Gives each feature that serves HTTP its own event loops and workers, so that a slow request of
/// one delays no heartbeat or health check of another. Thread-safe.
public final class FeatureEventLoops implements AutoCloseable {
    public enum Feature {
        ADMIN,
        EUREKA,
        NACOS,
        CONSUL,
        ETCD,
        /// Spring Cloud Config and Apollo.
        CONFIG,
        /// RabbitMQ's management API and metrics.
        RABBITMQ,
        DTM
    }

    private final Supplier<Vertx> factory;

    /// Guarded by this.
    private final Map<Feature, Vertx> started = new LinkedHashMap<>();

    /// @param factory see [HttpEventLoops]
    public FeatureEventLoops(Supplier<Vertx> factory) {
        this.factory = factory;
    }

    /// Returns the feature's loops, which the first call starts.
    public synchronized Vertx of(Feature feature) {
        return started.computeIfAbsent(feature, _ -> factory.get());
    }

    /// Call it after all heads have stopped.
    @Override
    public void close() {
        List<Vertx> all;
        synchronized (this) {
            all = List.copyOf(started.values());
        }
        all.stream()
                .map(vertx -> vertx.close().toCompletionStage().toCompletableFuture())
                .toList()
                .forEach(closed -> closed.join());
    }
}
