package io.mainstay.registry.shard;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.state.AppliedChanges;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects new states of services, and publishes them as changes to this node's views. Each service
/// may occur once. Used under the lock of the [SlotCache].
final class ViewUpdate {
    private final LocalRegistry local;
    private final long nowMs;
    private final List<ServiceInstancesView> views = new ArrayList<>();
    private final List<ServiceInstancesView> complete = new ArrayList<>();
    private final List<AppliedChanges.Entry> changes = new ArrayList<>();
    private final List<RegisteredInstance> adopted = new ArrayList<>();
    private final Set<InstanceKey> released = new HashSet<>();

    ViewUpdate(LocalRegistry local) {
        this.local = local;
        this.nowMs = local.timeMs();
    }

    List<RegisteredInstance> present(ServiceName name) {
        return local.committed(name) instanceof ServiceInstancesView view
                ? view.instances()
                : List.of();
    }

    /// Replaces a service's instances. Those that are missing were removed from the registry.
    ///
    /// @param instances sorted by id
    /// @param sharesInstances whether to use the given objects, also for unchanged instances
    void replace(
            CachedSlot slot,
            ServiceName name,
            long revision,
            List<RegisteredInstance> instances,
            boolean sharesInstances) {
        ServiceInstancesView before = local.committed(name);
        int changesBefore = changes.size();
        List<RegisteredInstance> merged = diff(slot, present(name), instances);
        boolean hasChanged = changes.size() > changesBefore;
        if (before == null && instances.isEmpty()) {
            return;
        }
        boolean isComplete = slot.isKnown(ReadScope.of(name));
        // A shard that was recovered from a lagging replica repeats revisions, which subscribers
        // would ignore.
        long shown =
                before != null && isComplete
                        ? Math.max(revision, before.revision() + (hasChanged ? 1 : 0))
                        : revision;
        views.add(viewOf(name, shown, sharesInstances ? instances : merged));
        if (isComplete) {
            complete.add(views.getLast());
        }
    }

    /// Records the differences, and returns `after` with the old objects of the unchanged instances.
    private List<RegisteredInstance> diff(
            CachedSlot slot, List<RegisteredInstance> before, List<RegisteredInstance> after) {
        List<RegisteredInstance> merged = new ArrayList<>(after.size());
        int index = 0;
        for (RegisteredInstance instance : after) {
            while (index < before.size() && before.get(index).key().compareTo(instance.key()) < 0) {
                onRemoved(slot, before.get(index++));
            }
            RegisteredInstance old =
                    index < before.size() && before.get(index).key().equals(instance.key())
                            ? before.get(index++)
                            : null;
            if (old != null
                    && old.revision() == instance.revision()
                    && old.changedMs() == instance.changedMs()) {
                merged.add(old);
                continue;
            }
            merged.add(instance);
            if (old != null || slot.isKnown(ReadScope.of(instance.key()))) {
                changes.add(
                        new AppliedChanges.Entry(
                                old == null ? Kind.ADDED : Kind.MODIFIED, instance, nowMs));
            } else if (nowMs - instance.changedMs() < local.views().windowMs()) {
                // A client that comes from another node needs it in the delta.
                changes.add(
                        new AppliedChanges.Entry(Kind.MODIFIED, instance, instance.changedMs()));
            } else {
                adopted.add(instance);
            }
        }
        before.subList(index, before.size()).forEach(instance -> onRemoved(slot, instance));
        return merged;
    }

    /// The time is the earliest possible, so that an instance that has renewed here since then stays.
    private void onRemoved(CachedSlot slot, RegisteredInstance instance) {
        changes.add(new AppliedChanges.Entry(Kind.DELETED, instance, slot.updatedMs));
    }

    /// Drops the instances that the slot does not watch, and returns the others.
    List<RegisteredInstance> trim(CachedSlot slot, ServiceName name) {
        ServiceInstancesView view = local.committed(name);
        if (view == null || slot.isWatched(ReadScope.of(name))) {
            return present(name);
        }
        List<RegisteredInstance> kept = new ArrayList<>();
        for (RegisteredInstance instance : view.instances()) {
            if (slot.watches.containsKey(ReadScope.of(instance.key()))) {
                kept.add(instance);
            } else {
                released.add(instance.key());
            }
        }
        if (kept.size() < view.instances().size()) {
            views.add(viewOf(name, view.revision(), kept));
        }
        return kept;
    }

    private static ServiceInstancesView viewOf(
            ServiceName name, long revision, List<RegisteredInstance> instances) {
        Map<ServiceInstanceStatus, Integer> counts = new EnumMap<>(ServiceInstanceStatus.class);
        instances.forEach(each -> counts.merge(each.status(), 1, Integer::sum));
        return new ServiceInstancesView(
                name.namespace(),
                name.service(),
                revision,
                List.copyOf(instances),
                Collections.unmodifiableMap(counts));
    }

    void publish() {
        if (views.isEmpty()) {
            return;
        }
        local.adopt(adopted);
        local.apply(new AppliedChanges(views, changes));
        complete.forEach(local::push);
        if (!released.isEmpty()) {
            local.release(released);
        }
    }
}
