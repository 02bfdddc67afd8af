package io.mainstay.head.consul.kv;

import io.mainstay.head.consul.http.QuerySource;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvView;

import java.util.concurrent.CompletableFuture;

/// The sessions of a namespace as the source of a blocking query.
record SessionSource(KvStore store, SessionMonitor monitor) implements QuerySource<KvView> {
    @Override
    public CompletableFuture<?> awaitCurrent() {
        return ConsulStores.read(store);
    }

    @Override
    public CompletableFuture<?> awaitKnown() {
        return ConsulStores.readLocal(store);
    }

    @Override
    public QuerySource.Reading<KvView> read(long since) {
        KvView view = store.localView();
        long index = monitor.indexOf(view);
        return new QuerySource.Reading<>(view, index, index > since);
    }

    @Override
    public Runnable watch(KvView seen, Runnable onChange) {
        monitor.onWatched(seen);
        return () -> {};
    }
}
