package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The [QuotaSet] of the cluster. Thread-safe.
public interface QuotaStore {

    /// How many users, client ids and pairs of them may have quotas.
    int MAX_ENTITIES = 10_000;

    QuotaSet current();

    /// Changes some, all in one step.
    ///
    /// @return empty when this node goes by it, otherwise why nothing happened
    CompletableFuture<String> change(List<Change> changes);

    /// @param value above 0; `null`: there is none any more
    record Change(QuotaEntity entity, QuotaKind kind, @Nullable Double value) {}
}
