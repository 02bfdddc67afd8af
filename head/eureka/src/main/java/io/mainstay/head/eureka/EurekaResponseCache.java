package io.mainstay.head.eureka;

import io.mainstay.head.eureka.EurekaDocumentWriter.EncodedApp;
import io.mainstay.head.eureka.EurekaDocumentWriter.EncodedInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RegistryView.Change;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstancesView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Caches encoded responses for one namespace and [EurekaFormat]: each instance, encoded once per
/// revision, plus the last full body and the last delta.
///
/// Each body is built from a single view, so its hash matches its instances exactly. Thread-safe:
/// two threads may build the same body concurrently, and both results are valid.
final class EurekaResponseCache {

    /// Above this many instances, the full body of a changing registry is rebuilt at most once per
    /// [#FULL_REBUILD_INTERVAL_NANOS].
    static final int SMALL_REGISTRY_INSTANCES = 200;

    private static final long FULL_REBUILD_INTERVAL_NANOS = 500_000_000L;

    private record CachedInstance(long revision, long registration, byte[] bytes) {}

    private record CachedBody(RegistryView view, long nanoTime, EurekaResponseBody body) {}

    private final EurekaFormat format;
    private final Map<InstanceKey, CachedInstance> encoded = new ConcurrentHashMap<>();
    private volatile @Nullable CachedBody full;
    private volatile @Nullable CachedBody delta;

    EurekaResponseCache(EurekaFormat format) {
        this.format = format;
    }

    /// Returns the cached full body, or `null` if it is stale and must be rebuilt. Never blocks.
    @Nullable EurekaResponseBody freshFull(RegistryView view, long nowNanos) {
        CachedBody cached = full;
        if (cached == null) {
            return null;
        }
        boolean recent = nowNanos - cached.nanoTime < FULL_REBUILD_INTERVAL_NANOS;
        boolean large = encoded.size() > SMALL_REGISTRY_INSTANCES;
        return cached.view == view || recent && large ? cached.body : null;
    }

    /// Builds and caches the full body. Takes time proportional to the registry size.
    EurekaResponseBody buildFull(RegistryView view, long nowNanos) {
        List<EncodedApp> apps = new ArrayList<>(view.services().size());
        int instances = 0;
        for (ServiceInstancesView service : view.services().values()) {
            apps.add(encodeApp(service));
            instances += service.instances().size();
        }
        EurekaResponseBody body = buildBody(view, apps);
        CachedBody cached = full;
        // A slow builder must not replace a newer view with an older one.
        if (cached == null || cached.view.sequence() <= view.sequence()) {
            full = new CachedBody(view, nowNanos, body);
        }
        if (encoded.size() > 2 * instances + SMALL_REGISTRY_INSTANCES) {
            evictRemoved(view);
        }
        return body;
    }

    EurekaResponseBody delta(RegistryView view, long nowNanos) {
        CachedBody cached = delta;
        if (cached != null && cached.view == view) {
            return cached.body;
        }
        Map<String, EncodedApp> apps = new TreeMap<>();
        for (Change change : view.recent()) {
            String service = change.instance().key().service();
            apps.computeIfAbsent(service, name -> new EncodedApp(name, new ArrayList<>()))
                    .instances()
                    .add(encodeInstance(change.instance(), change.kind()));
        }
        EurekaResponseBody body = buildBody(view, List.copyOf(apps.values()));
        delta = new CachedBody(view, nowNanos, body);
        return body;
    }

    EncodedApp encodeApp(ServiceInstancesView service) {
        List<EncodedInstance> parts = new ArrayList<>(service.instances().size());
        for (RegisteredInstance instance : service.instances()) {
            parts.add(encodeInstance(instance, Kind.ADDED));
        }
        return new EncodedApp(service.service(), parts);
    }

    EncodedInstance encodeInstance(RegisteredInstance instance, Kind kind) {
        CachedInstance cached = encoded.get(instance.key());
        if (cached == null
                || cached.revision != instance.revision()
                || cached.registration != instance.registration()) {
            byte[] bytes = format.encode(instance);
            cached = new CachedInstance(instance.revision(), instance.registration(), bytes);
            encoded.put(instance.key(), cached);
        }
        return new EncodedInstance(cached.bytes, kind);
    }

    /// Drops all cached data. Called when this format is no longer read.
    void clear() {
        full = null;
        delta = null;
        encoded.clear();
    }

    private EurekaResponseBody buildBody(RegistryView view, List<EncodedApp> apps) {
        long version = Math.max(1, view.sequence());
        return new EurekaResponseBody(
                EurekaDocumentWriter.applications(
                        format, version, AppsHash.of(view.statusCounts()), apps));
    }

    private void evictRemoved(RegistryView view) {
        encoded.keySet()
                .removeIf(
                        key -> {
                            ServiceInstancesView service = view.service(key.service());
                            return service == null
                                    || service.instances().stream()
                                            .noneMatch(instance -> instance.key().equals(key));
                        });
    }
}
