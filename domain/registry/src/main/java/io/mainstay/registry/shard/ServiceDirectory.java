package io.mainstay.registry.shard;

import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceSummary;
import io.mainstay.registry.shard.CachedSlot.CachedService;
import io.mainstay.registry.shard.FeedProtocol.DirectoryEntry;
import io.mainstay.registry.view.RegistryViews;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lists the services of all shards, from this node's replicas and the entries that it has pulled.
/// Thread-safe.
public final class ServiceDirectory {
    private final SlotCache cache;
    private final RegistryViews views;

    /// By namespace. Guarded by the cache, like `version`.
    private Map<String, List<DirectoryEntry>> pulled = Map.of();

    private long version;

    /// The last result of [#of], which each status's metric asks for.
    private volatile @Nullable Built built;

    private record Built(long version, long sequence, RegistryView view) {}

    /// The services of a namespace at one moment.
    private record Listing(List<ServiceInstancesView> attached, List<DirectoryEntry> pulled) {
        Stream<ServiceSummary> pulledSummaries() {
            return pulled.stream()
                    .filter(DirectoryEntry::hasInstances)
                    .map(DirectoryEntry::summary);
        }
    }

    ServiceDirectory(SlotCache cache, RegistryViews views) {
        this.cache = cache;
        this.views = views;
    }

    private Map<String, List<DirectoryEntry>> pulled() {
        synchronized (cache) {
            if (version != cache.version()) {
                version = cache.version();
                pulled =
                        cache.slots.stream()
                                .flatMap(slot -> slot.directory.values().stream())
                                .map(CachedService::entry)
                                .collect(
                                        Collectors.groupingBy(
                                                entry -> entry.summary().name().namespace()));
            }
            return pulled;
        }
    }

    /// A service with only provisional instances is listed like an attached one.
    private Listing list(String namespace) {
        synchronized (cache) {
            return new Listing(
                    views.view(namespace).services().values().stream()
                            .filter(
                                    view ->
                                            !cache.slotOf(view.name())
                                                    .directory
                                                    .containsKey(view.name()))
                            .toList(),
                    pulled().getOrDefault(namespace, List.of()));
        }
    }

    /// See [ServiceRegistry#directory].
    public RegistryView of(String namespace) {
        long cacheVersion = cache.version();
        long sequence = views.view(namespace).sequence();
        Built last = built;
        if (last == null
                || last.version != cacheVersion
                || last.sequence != sequence
                || !last.view.namespace().equals(namespace)) {
            last = new Built(cacheVersion, sequence, build(namespace));
            built = last;
        }
        return last.view;
    }

    private RegistryView build(String namespace) {
        Listing listing = list(namespace);
        SortedMap<String, ServiceInstancesView> services = new TreeMap<>();
        SortedMap<ServiceInstanceStatus, Integer> counts = new TreeMap<>();
        Stream.concat(
                        listing.attached.stream(),
                        listing.pulledSummaries().map(ServiceSummary::toView))
                .forEach(
                        view -> {
                            services.put(
                                    view.service(),
                                    new ServiceInstancesView(
                                            namespace,
                                            view.service(),
                                            view.revision(),
                                            List.of(),
                                            view.statusCounts()));
                            view.statusCounts()
                                    .forEach(
                                            (status, count) ->
                                                    counts.merge(status, count, Integer::sum));
                        });
        return new RegistryView(namespace, 0, services, counts, List.of());
    }

    public List<ServiceSummary> summaries(String namespace) {
        Listing listing = list(namespace);
        return Stream.concat(
                        listing.attached.stream().map(ServiceSummary::of),
                        listing.pulledSummaries())
                .toList();
    }

    public List<String> namespaces() {
        Set<String> names = new TreeSet<>(views.namespaces());
        pulled().forEach(
                        (name, entries) -> {
                            if (entries.stream().anyMatch(DirectoryEntry::hasInstances)) {
                                names.add(name);
                            }
                        });
        return List.copyOf(names);
    }

    /// See [ServiceRegistry#mayExist].
    public boolean mayExist(ServiceName name) {
        if (isInViews(name)) {
            return true;
        }
        CachedSlot slot = cache.slotOf(name);
        synchronized (cache) {
            return !slot.hasDirectory
                    || isInViews(name)
                    || (slot.directory.get(name) instanceof CachedService service
                            && service.entry().hasInstances());
        }
    }

    private boolean isInViews(ServiceName name) {
        return views.view(name.namespace()).service(name.service()) != null;
    }

    public SortedMap<String, String> settings(ServiceName name) {
        CachedSlot slot = cache.slotOf(name);
        synchronized (cache) {
            if (slot.isAttached()) {
                return slot.settings.of(name);
            }
            return slot.directory.get(name) instanceof CachedService service
                    ? service.entry().settings()
                    : Collections.emptySortedMap();
        }
    }

    public List<ServiceName> withSettings(String namespace) {
        synchronized (cache) {
            return Stream.concat(
                            cache.slots.stream()
                                    .map(slot -> slot.source)
                                    .filter(Objects::nonNull)
                                    .distinct()
                                    .flatMap(
                                            machine ->
                                                    machine
                                                            .settings()
                                                            .byService()
                                                            .keySet()
                                                            .stream()),
                            pulled().getOrDefault(namespace, List.of()).stream()
                                    .map(entry -> entry.summary().name()))
                    .filter(name -> name.namespace().equals(namespace) && !settings(name).isEmpty())
                    .distinct()
                    .toList();
        }
    }
}
