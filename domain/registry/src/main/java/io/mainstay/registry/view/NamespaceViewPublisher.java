package io.mainstay.registry.view;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RegistryView.Change;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry.Subscription;
import io.mainstay.registry.state.AppliedChanges;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// Holds and publishes the current view of one namespace. The apply threads of several raft groups
/// build the next view under a lock, and readers read one volatile reference. A publish copies only
/// the namespace's service map and the lists of the changed services.
final class NamespaceViewPublisher {
    private final String namespace;
    private final RecentChangeLog recent;
    private final CopyOnWriteArrayList<ViewSubscription> subscriptions =
            new CopyOnWriteArrayList<>();
    // Written under the lock of this object.
    private volatile RegistryView current;
    private volatile boolean retired;

    NamespaceViewPublisher(String namespace, RecentChangeLog recent, long firstSequence) {
        this.namespace = namespace;
        this.recent = recent;
        this.current = RegistryViews.empty(namespace, firstSequence);
    }

    RegistryView current() {
        return current;
    }

    boolean hasSubscribers() {
        return !subscriptions.isEmpty();
    }

    synchronized void forgetChanges(Set<InstanceKey> keys) {
        recent.forget(keys);
        RegistryView old = current;
        current =
                new RegistryView(
                        namespace,
                        old.sequence() + 1,
                        old.services(),
                        old.statusCounts(),
                        recent.view());
    }

    boolean isUsed() {
        RegistryView view = current;
        return !view.services().isEmpty() || !view.recent().isEmpty();
    }

    /// Retires this object if the namespace is unused and has no subscribers, and returns whether
    /// it did. Later changes need a new object.
    synchronized boolean retireIfUnused() {
        retired = !isUsed() && subscriptions.isEmpty();
        return retired;
    }

    /// Publishes changes. Returns false, without effect, if this object is retired.
    boolean apply(List<ServiceInstancesView> services, List<AppliedChanges.Entry> changes) {
        if (!publish(services, changes)) {
            return false;
        }
        notifySubscribers();
        return true;
    }

    /// Drops changes that are older than the delta window, and publishes a new view if there were
    /// any.
    void prune(long nowMs) {
        synchronized (this) {
            boolean hasDropped = recent.prune(nowMs);
            if (!recent.releasePruned() && !hasDropped) {
                return;
            }
            RegistryView old = current;
            current =
                    new RegistryView(
                            namespace,
                            old.sequence() + 1,
                            old.services(),
                            old.statusCounts(),
                            recent.view());
        }
        notifySubscribers();
    }

    /// Subscribes to the views. Returns `null` if this object is retired.
    @Nullable Subscription subscribe(Consumer<RegistryView> listener) {
        ViewSubscription subscription =
                new ViewSubscription(this::current, listener, subscriptions);
        synchronized (this) {
            if (retired) {
                return null;
            }
            subscriptions.add(subscription);
        }
        subscription.onChanged();
        return subscription;
    }

    private synchronized boolean publish(
            List<ServiceInstancesView> changed, List<AppliedChanges.Entry> changes) {
        if (retired) {
            return false;
        }
        RegistryView old = current;
        long sequence = old.sequence() + 1;
        SortedServiceMap services = new SortedServiceMap(old.services());
        TreeMap<ServiceInstanceStatus, Integer> counts = new TreeMap<>(old.statusCounts());
        for (ServiceInstancesView after : changed) {
            ServiceInstancesView before = services.update(after);
            if (before != null) {
                count(counts, before, -1);
            }
            count(counts, after, 1);
        }
        for (AppliedChanges.Entry change : changes) {
            recent.add(new Change(change.kind(), change.instance(), sequence, change.atMs()));
        }
        if (!changes.isEmpty()) {
            recent.prune(changes.getLast().atMs());
        }
        current =
                new RegistryView(
                        namespace,
                        sequence,
                        services,
                        Collections.unmodifiableSortedMap(counts),
                        recent.view());
        return true;
    }

    private static void count(
            SortedMap<ServiceInstanceStatus, Integer> counts,
            ServiceInstancesView service,
            int sign) {
        service.statusCounts()
                .forEach(
                        (status, count) ->
                                counts.merge(
                                        status,
                                        sign * count,
                                        (sum, more) -> sum + more == 0 ? null : sum + more));
    }

    private void notifySubscribers() {
        for (ViewSubscription subscription : subscriptions) {
            subscription.onChanged();
        }
    }
}
