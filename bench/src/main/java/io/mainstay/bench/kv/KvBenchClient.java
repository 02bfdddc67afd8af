package io.mainstay.bench.kv;

import java.util.concurrent.CompletableFuture;

/// A client of one key-value protocol. Thread-safe.
interface KvBenchClient extends AutoCloseable {
    CompletableFuture<?> put(String key, String value);

    /// Reads linearizably.
    CompletableFuture<?> get(String key);

    /// Opens watches of an existing key, and returns once each will report its later changes.
    AutoCloseable watch(String key, int watchers, Runnable onChange) throws Exception;
}
