package io.mainstay.registry.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.shard.RegistryShards;
import io.mainstay.registry.state.InstanceSize;
import io.mainstay.registry.state.InstanceTransitions;
import io.mainstay.registry.view.RegistryViews;

import java.util.Map;
import java.util.function.Consumer;

/// Reserves memory for the changes that grow the registry, until they have an outcome. Thread-safe.
final class InstanceAdmission {

    /// A registered instance may always grow by this much. Its client registers it again with a new
    /// connection id or timestamp, and would lose the lease if that were rejected.
    private static final int FREE_GROWTH_BYTES = 256;

    private final StoreMemory memory;
    private final RegistryShards shards;
    private final RegistryViews views;

    /// A change that reports its outcome to the given callback.
    interface Change {
        void run(Consumer<Result<Long>> done);
    }

    InstanceAdmission(StoreMemory memory, RegistryShards shards, RegistryViews views) {
        this.shards = shards;
        this.memory = memory;
        this.views = views;
    }

    void admit(InstanceRegistration registration, Consumer<Result<Long>> done, Change change) {
        RegisteredInstance added = InstanceTransitions.register(null, registration, 0, 0);
        RegisteredInstance existing = views.instance(registration.key()).orElse(null);
        long growth =
                existing == null
                        ? InstanceSize.of(added, null)
                        : InstanceSize.ofStrings(added, null)
                                - InstanceSize.ofStrings(existing, null);
        admit(growth <= FREE_GROWTH_BYTES ? 0 : growth, done, change);
    }

    void admitMetadata(
            InstanceKey key,
            Map<String, String> entries,
            Consumer<Result<Long>> done,
            Change change) {
        RegisteredInstance existing = views.instance(key).orElse(null);
        long growth = 0;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            String before = existing == null ? null : existing.metadata().get(entry.getKey());
            growth += HeapSize.of(entry.getValue());
            growth += before == null ? HeapSize.of(entry.getKey()) : -HeapSize.of(before);
        }
        admit(Math.max(0, growth), done, change);
    }

    void admitRetained(
            InstanceKey key,
            InstanceOverrides overrides,
            Consumer<Result<Long>> done,
            Change change) {
        admit(InstanceSize.ofRetained(key, overrides), done, change);
    }

    /// A cancel is never rejected. It grows the registry only if the instance is unknown.
    boolean hasRoomForTombstone(InstanceKey key) {
        return views.instance(key).isPresent()
                || (shards.excess() == null
                        && memory.excessWith(InstanceSize.ofRetained(key, InstanceOverrides.NONE))
                                == null);
    }

    private void admit(long growth, Consumer<Result<Long>> done, Change change) {
        String excess =
                growth > 0 && shards.excess() instanceof String elsewhere
                        ? elsewhere
                        : memory.reserve(growth);
        if (excess != null) {
            done.accept(
                    new Result.Rejected<>(Result.Kind.LIMIT, "Change rejected: " + excess + "."));
            return;
        }
        change.run(
                outcome -> {
                    memory.release(growth);
                    done.accept(outcome);
                });
    }
}
