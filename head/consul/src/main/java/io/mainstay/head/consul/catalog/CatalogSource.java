package io.mainstay.head.consul.catalog;

import io.mainstay.head.consul.http.BlockingQueries;
import io.mainstay.head.consul.http.QuerySource;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.consul.CatalogSnapshot;
import io.mainstay.registry.consul.ConsulCatalog;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// One service, or a whole namespace, as the source of a blocking query.
record CatalogSource(ConsulCatalog catalog, ReadScope scope, BlockingQueries queries)
        implements QuerySource<CatalogSnapshot> {
    @Override
    public CompletableFuture<?> awaitCurrent() {
        return catalog.awaitCurrent(scope, Duration.ZERO);
    }

    @Override
    public CompletableFuture<?> awaitKnown() {
        return catalog.awaitKnown(scope);
    }

    @Override
    public QuerySource.Reading<CatalogSnapshot> read(long since) {
        CatalogSnapshot snapshot = catalog.read(scope);
        boolean hasChanged =
                since == 0
                        || snapshot.hasChangedSince(since)
                        || (snapshot.isBehind(since) && queries.hasLeader());
        // Clients treat any other index as a change. One from another server is corrected.
        long index =
                hasChanged
                        ? snapshot.indexAfter(since)
                        : snapshot.isNamespace() ? since : Math.min(since, snapshot.index());
        return new QuerySource.Reading<>(snapshot, index, hasChanged);
    }
}
