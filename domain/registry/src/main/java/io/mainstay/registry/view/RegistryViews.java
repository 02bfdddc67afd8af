package io.mainstay.registry.view;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry.Subscription;
import io.mainstay.registry.state.AppliedChanges;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Holds this node's current [RegistryView], an immutable snapshot of services and their instances,
/// for each namespace. Thread-safe.
public final class RegistryViews implements AppliedChanges.Sink {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryViews.class);

    private final long windowMs;
    private final ConcurrentHashMap<String, NamespaceViewPublisher> namespaces =
            new ConcurrentHashMap<>();

    /// The first sequence number for a new namespace. It is above those of all dropped namespaces,
    /// so the sequence of a recreated namespace never decreases.
    private final AtomicLong firstSequence = new AtomicLong(1);

    private final AtomicLong removedBytes = new AtomicLong();

    /// @param windowMs how long a change stays in [RegistryView#recent()]
    public RegistryViews(long windowMs) {
        this.windowMs = windowMs;
    }

    static RegistryView empty(String namespace, long sequence) {
        return new RegistryView(
                namespace,
                sequence,
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                List.of());
    }

    @Override
    public void applied(AppliedChanges applied) {
        TreeMap<String, List<ServiceInstancesView>> services = new TreeMap<>();
        for (ServiceInstancesView service : applied.services()) {
            services.computeIfAbsent(service.namespace(), _ -> new ArrayList<>()).add(service);
        }
        TreeMap<String, List<AppliedChanges.Entry>> changes = new TreeMap<>();
        for (AppliedChanges.Entry change : applied.changes()) {
            String namespace = change.instance().key().namespace();
            changes.computeIfAbsent(namespace, _ -> new ArrayList<>()).add(change);
        }
        services.forEach(
                (namespace, changed) ->
                        apply(namespace, changed, changes.getOrDefault(namespace, List.of())));
    }

    private void apply(
            String namespace,
            List<ServiceInstancesView> changed,
            List<AppliedChanges.Entry> changes) {
        // A concurrent prune may have dropped the namespace since the lookup; retry with a new
        // publisher.
        while (!publisherOf(namespace).apply(changed, changes)) {
            LOG.debug("Namespace {} was dropped concurrently; recreating it", namespace);
        }
    }

    public RegistryView view(String namespace) {
        NamespaceViewPublisher publisher = namespaces.get(namespace);
        return publisher == null ? empty(namespace, firstSequence.get()) : publisher.current();
    }

    /// Returns the estimated heap of the removed instances that are still in the delta window.
    public long removedBytes() {
        return removedBytes.get();
    }

    /// Returns whether the namespace has services, or had any within the delta window.
    public boolean isUsed(String namespace) {
        NamespaceViewPublisher publisher = namespaces.get(namespace);
        return publisher != null && publisher.isUsed();
    }

    public long windowMs() {
        return windowMs;
    }

    public List<String> subscribedNamespaces() {
        return namespaces.values().stream()
                .filter(NamespaceViewPublisher::hasSubscribers)
                .map(publisher -> publisher.current().namespace())
                .toList();
    }

    /// Adds to the delta changes that the services already reflect.
    public void addPastChanges(String namespace, List<AppliedChanges.Entry> changes) {
        apply(namespace, List.of(), changes);
    }

    /// Drops the recent changes of instances whose later changes this node will not see.
    public void forgetChanges(Set<InstanceKey> keys) {
        keys.stream()
                .map(InstanceKey::namespace)
                .distinct()
                .forEach(namespace -> publisherOf(namespace).forgetChanges(keys));
    }

    /// Returns the used namespaces other than `default`.
    public Set<String> usedNamespaces() {
        Set<String> used = new TreeSet<>();
        namespaces.forEach(
                (name, publisher) -> {
                    if (publisher.isUsed() && !name.equals(InstanceKey.DEFAULT_NAMESPACE)) {
                        used.add(name);
                    }
                });
        return used;
    }

    /// Returns the namespaces that have services, sorted.
    public List<String> namespaces() {
        return namespaces.values().stream()
                .map(NamespaceViewPublisher::current)
                .filter(view -> !view.services().isEmpty())
                .map(RegistryView::namespace)
                .sorted()
                .toList();
    }

    public Optional<RegisteredInstance> instance(InstanceKey key) {
        ServiceInstancesView service = view(key.namespace()).service(key.service());
        if (service == null) {
            return Optional.empty();
        }
        int index = indexOf(service.instances(), key.instanceId());
        return index < 0 ? Optional.empty() : Optional.of(service.instances().get(index));
    }

    /// Binary search; the instances are sorted by id.
    private static int indexOf(List<RegisteredInstance> instances, String instanceId) {
        int low = 0;
        int high = instances.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = instances.get(middle).key().instanceId().compareTo(instanceId);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    public Subscription subscribe(String namespace, Consumer<RegistryView> listener) {
        Subscription subscription = null;
        while (subscription == null) {
            subscription = publisherOf(namespace).subscribe(listener);
        }
        return subscription;
    }

    /// Drops changes older than the delta window, and namespaces that are unused and have no
    /// subscribers.
    public void prune(long nowMs) {
        namespaces.values().stream()
                .sorted(Comparator.comparing(publisher -> publisher.current().namespace()))
                .forEach(publisher -> prune(publisher, nowMs));
    }

    private void prune(NamespaceViewPublisher publisher, long nowMs) {
        publisher.prune(nowMs);
        if (publisher.retireIfUnused()) {
            RegistryView last = publisher.current();
            firstSequence.accumulateAndGet(last.sequence() + 1, Math::max);
            namespaces.remove(last.namespace(), publisher);
        }
    }

    private NamespaceViewPublisher publisherOf(String namespace) {
        return namespaces.computeIfAbsent(
                namespace,
                name ->
                        new NamespaceViewPublisher(
                                name,
                                new RecentChangeLog(windowMs, removedBytes),
                                firstSequence.get()));
    }
}
