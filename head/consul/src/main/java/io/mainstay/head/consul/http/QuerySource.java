package io.mainstay.head.consul.http;

import java.util.concurrent.CompletableFuture;

/// The state that a blocking query waits on. Queries on equal sources are woken together. Thread-safe.
///
/// @param <S> an immutable snapshot of the state
public interface QuerySource<S> {
    /// @param index for `X-Consul-Index`
    record Reading<S>(S state, long index, boolean hasChanged) {}

    /// Completes once this node has every acknowledged change.
    CompletableFuture<?> awaitCurrent();

    /// Completes once this node has any state, and fails if it cannot load any.
    CompletableFuture<?> awaitKnown();

    /// @param since an index that any node has returned, or 0
    Reading<S> read(long since);

    /// Runs `onChange` once the state may differ from `seen`, unless the source's owner calls
    /// [BlockingQueries#wake]. Returns the action that cancels this.
    default Runnable watch(S seen, Runnable onChange) {
        return () -> {};
    }
}
