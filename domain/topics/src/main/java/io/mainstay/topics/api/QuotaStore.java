package io.mainstay.topics.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Stores the cluster's client quotas. Thread-safe.
public interface QuotaStore {

    /// The maximum number of entities (users, client ids and pairs) with quotas.
    int MAX_ENTITIES = 10_000;

    QuotaSet current();

    /// Applies the changes atomically.
    CompletableFuture<SettingsOutcome> change(List<Change> changes);

    /// @param value greater than 0; `null` removes the quota
    record Change(QuotaEntity entity, QuotaKind kind, @Nullable Double value) {}
}
