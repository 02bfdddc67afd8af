package io.mainstay.server.health;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolBalancer;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.head.base.status.MemoryJson;
import io.mainstay.head.base.status.MemoryUseJson;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Shows a [MemoryTree] in the metrics, the health checks and the overview. Thread-safe.
public final class MemoryMonitor {

    private static final int WARNING_PERCENT = 90;

    /// A shorter shortage is ordinary backpressure.
    private static final int SHORTAGE_CHECKS = 5;

    /// A disconnect frees the client's memory, so it is reported for this many checks, in which the client usually retries.
    private static final int DISCONNECT_CHECKS = 15;

    /// The recent health checks at which each pool was short, less those at which it was not.
    private final Map<PoolKind, Integer> shortChecks = new EnumMap<>(PoolKind.class);

    private final MemoryTree memory;
    private final LongSupplier liveBytes;

    /// @param liveBytes the memory in use excluding garbage, as recorded in the history
    public MemoryMonitor(MemoryTree memory, LongSupplier liveBytes) {
        this.memory = memory;
        this.liveBytes = liveBytes;
    }

    public void register(MetricRegistry meters, HealthChecks checks) {
        meters.gauge(
                bytes("mainstay.memory.state.used", "Estimated heap of all stored state"),
                memory::stateUsedBytes);
        meters.gauge(
                bytes("mainstay.memory.state.limit", "Heap for all stored state together"),
                memory::stateLimitBytes);
        for (StoreMemory store : memory.stores()) {
            String name = store.kind().externalName();
            meters.gauge(
                    bytes("mainstay.memory.store.used", "Estimated heap of a store")
                            .withLabel("store", name),
                    store::usedBytes);
            meters.gauge(
                    bytes(
                                    "mainstay.memory.store.limit",
                                    "Size that a store may have beside the others")
                            .withLabel("store", name),
                    store::limitBytes);
        }
        meters.gauges(
                bytes("mainstay.memory.namespace.used", "Estimated heap of a namespace in a store"),
                series -> {
                    for (StoreMemory store : memory.stores()) {
                        store.usedBytesByNamespace()
                                .forEach(
                                        (namespace, used) ->
                                                series.accept(
                                                        Map.of(
                                                                "store",
                                                                store.kind().externalName(),
                                                                MetricRegistry.NAMESPACE_LABEL,
                                                                namespace),
                                                        used));
                    }
                });
        memory.pools()
                .byKind()
                .forEach(
                        (kind, pool) -> {
                            meters.gauge(
                                    bytes(
                                                    "mainstay.memory.pool.used",
                                                    "Estimated memory of one kind of buffer or cache")
                                            .withLabel("pool", kind.externalName()),
                                    pool::usedBytes);
                            meters.gauge(
                                    bytes(
                                                    "mainstay.memory.pool.limit",
                                                    "Size that a pool may have beside the others")
                                            .withLabel("pool", kind.externalName()),
                                    pool::limitBytes);
                        });
        checks.addNodeCheck(
                "state-near-limit",
                "The memory for stored state is full or nearly full. At the limit, writes that grow these stores are rejected",
                "Delete data ('mainstay status --all' lists the size of each store), or give every node a larger heap.",
                this::storesNearLimit);
        checks.addNodeCheck(
                "buffers-full",
                "Clients wait or are rejected, because these pools of memory are full",
                "Find the clients that send or subscribe to too much, or read too slowly, or give the node more memory.",
                this::fullPools);
    }

    synchronized List<String> fullPools() {
        List<String> full = new ArrayList<>();
        memory.pools()
                .byKind()
                .forEach(
                        (kind, pool) -> {
                            boolean isShort =
                                    kind.branch() != PoolKind.Branch.CACHES && pool.takeShortage();
                            int previous = shortChecks.getOrDefault(kind, 0);
                            int count =
                                    pool.takeDisconnect()
                                            ? SHORTAGE_CHECKS + DISCONNECT_CHECKS
                                            : Math.clamp(
                                                    previous + (isShort ? 1 : -1),
                                                    0,
                                                    Math.max(previous, SHORTAGE_CHECKS + 2));
                            shortChecks.put(kind, count);
                            if (count >= SHORTAGE_CHECKS) {
                                full.add(kind.externalName());
                            }
                        });
        return full;
    }

    private static Metric bytes(String name, String description) {
        return Metric.of(name, description).withUnit("bytes");
    }

    /// The history rejects nothing: it drops its oldest versions.
    List<String> storesNearLimit() {
        return memory.stores().stream()
                .filter(store -> store.kind() != StoreKind.DOCUMENT_HISTORY)
                .filter(store -> store.kind() != StoreKind.KV_HISTORY)
                .filter(store -> store.isLimitShared() && percentOf(store) >= WARNING_PERCENT)
                .map(
                        store ->
                                "%s (%d %% of %d MiB)"
                                        .formatted(
                                                store.kind().contents(),
                                                percentOf(store),
                                                store.limitBytes() >> 20))
                .toList();
    }

    private static long percentOf(StoreMemory store) {
        return 100 * store.usedBytes() / Math.max(1, store.limitBytes());
    }

    MemoryJson toJson() {
        Map<String, MemoryUseJson> stores = new LinkedHashMap<>();
        for (StoreMemory store : memory.stores()) {
            stores.put(
                    store.kind().externalName(),
                    new MemoryUseJson(store.usedBytes(), store.limitBytes()));
        }
        PoolBalancer pools = memory.pools();
        Map<String, MemoryUseJson> usedPools = new LinkedHashMap<>();
        pools.byKind()
                .forEach(
                        (kind, pool) -> {
                            if (pool.usedBytes() != 0) {
                                usedPools.put(
                                        kind.externalName(),
                                        new MemoryUseJson(pool.usedBytes(), pool.limitBytes()));
                            }
                            pool.parts()
                                    .forEach(
                                            (owner, part) -> {
                                                if (part.usedBytes() != 0) {
                                                    usedPools.put(
                                                            kind.externalName() + "/" + owner,
                                                            new MemoryUseJson(
                                                                    part.usedBytes(),
                                                                    part.limitBytes()));
                                                }
                                            });
                        });
        Runtime runtime = Runtime.getRuntime();
        return new MemoryJson(
                liveBytes.getAsLong(),
                runtime.totalMemory() - runtime.freeMemory(),
                memory.heapBytes(),
                memory.roomBytes(),
                new MemoryUseJson(memory.stateUsedBytes(), memory.stateLimitBytes()),
                stores,
                new MemoryUseJson(pools.heapUsedBytes(), pools.heapLimitBytes()),
                new MemoryUseJson(pools.directUsedBytes(), pools.directLimitBytes()),
                usedPools);
    }
}
