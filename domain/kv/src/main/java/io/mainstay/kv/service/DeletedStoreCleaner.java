package io.mainstay.kv.service;

import io.mainstay.common.KnownNamespaces;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvView;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/// Drops the stores of deleted namespaces. Confined to the timer thread.
///
/// A store stays for at least one [#TICK]. Its watchers are cancelled meanwhile, because the deletion has
/// compacted it, so none is left to see a new store's lower revisions.
final class DeletedStoreCleaner {

    static final Duration TICK = Duration.ofSeconds(30);

    private final KvService service;
    private final KnownNamespaces namespaces;
    private final FeatureGate features;
    private Set<KvStoreId> deletedBefore = Set.of();

    DeletedStoreCleaner(KvService service, KnownNamespaces namespaces, FeatureGate features) {
        this.service = service;
        this.namespaces = namespaces;
        this.features = features;
    }

    void tick() {
        Set<KvStoreId> deleted =
                service.localViews().stream()
                        .filter(view -> view.isEmpty() && !namespaces.exists(view.id().namespace()))
                        .map(KvView::id)
                        .collect(Collectors.toSet());
        if (features.isEnabled(Feature.NAMESPACE_CLEANUP)) {
            deleted.stream()
                    .filter(deletedBefore::contains)
                    .sorted()
                    .forEach(service::dropAsLeader);
        }
        deletedBefore = deleted;
    }
}
