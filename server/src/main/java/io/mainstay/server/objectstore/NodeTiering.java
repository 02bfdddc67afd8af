package io.mainstay.server.objectstore;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeServices;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.Platform;
import io.mainstay.platform.WorkerPool;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/// Owns a node's [TieredStorage], its object store client and their threads. Without a store it starts no thread.
public final class NodeTiering implements AutoCloseable {

    private static final int READ_THREADS = 8;
    private static final int UPLOAD_THREADS = 2;

    private final Platform platform;
    private final boolean isDrill;
    private final Optional<S3ObjectStore> client;
    private final Optional<ObjectStore> store;
    private final List<WorkerPool> pools = new ArrayList<>();
    private final TieredStorage storage;
    private final NodeServices services;
    private final Executor reads;
    private final Duration holdTime;

    /// Registers itself, the [TieredStorage] and any [ObjectStore] as services.
    public NodeTiering(SettingValues settings, Platform platform, NodeServices services)
            throws IOException {
        this.platform = platform;
        this.isDrill = ClusterDirectory.isDrill(platform.disk());
        this.client = ObjectStoreSettings.open(settings);
        this.store = client.map(opened -> isDrill ? new ReadOnlyObjectStore(opened) : opened);
        this.services = services;
        this.holdTime = Duration.ofDays(settings.number(ObjectStoreSettings.HOLD_DAYS));
        this.reads = store.isEmpty() ? Runnable::run : newPool("mainstay-cold", READ_THREADS);
        this.storage =
                new TieredStorage(
                        store.orElse(null),
                        ObjectStoreSettings.tierConfig(settings),
                        platform,
                        reads);
        services.register(NodeTiering.class, this);
        services.register(TieredStorage.class, storage);
        store.ifPresent(present -> services.register(ObjectStore.class, present));
    }

    /// Returns the time for which a backup that is not scheduled holds its objects.
    public Duration holdTime() {
        return holdTime;
    }

    public void startUploads(String cluster) {
        BucketComparison buckets =
                new BucketComparison(
                        store.orElse(null), cluster, services.get(PeerRpc.class), platform, reads);
        services.get(HealthChecks.class)
                .addNodeCheck(
                        "object-store-differs",
                        "Tiered storage evicts nothing, because these nodes cannot read this node's objects",
                        "Give every node the same bucket and prefix, and copy objects from the wrong place to the right one.",
                        buckets::differingNodes);
        if (store.isPresent() && !isDrill) {
            storage.pauseEvictionWhile(() -> !buckets.isShared());
            services.get(ServiceRuntime.class)
                    .every(
                            Duration.ofSeconds(1),
                            () -> {
                                if (storage.hasSegments()) {
                                    buckets.compareIfDue();
                                }
                            });

            storage.startUploads(cluster, newPool("mainstay-upload", UPLOAD_THREADS));
        }
    }

    private Executor newPool(String name, int threads) {
        WorkerPool pool = new WorkerPool(platform.threads(), name, threads);
        pools.add(pool);
        return pool::submit;
    }

    @Override
    public void close() {
        storage.close();
        client.ifPresent(S3ObjectStore::close);
        pools.forEach(WorkerPool::close);
    }
}
