package io.mainstay.registry.view;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.state.InstanceSize;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;

/// Overlays provisional instances on the committed state. This node accepts them
/// while their raft group has no leader, and they reach the raft log later.
///
/// | event | readers see |
/// |---|---|
/// | an instance [is added][#put] | it, instead of any committed version |
/// | an equally new or newer version is committed | the committed version |
/// | the log removes an instance that is still renewing | it, unchanged |
/// | the instance [is removed][#remove] | the committed version, if any |
///
/// Thread-safe; reads take no lock.
public final class ProvisionalInstanceOverlay implements AppliedChanges.Sink {

    private final AppliedChanges.Sink downstream;
    private final Function<ServiceName, ServiceInstancesView> visibleView;
    private final Predicate<AppliedChanges.Entry> isStillRenewing;
    private final Map<ServiceName, OverlaidService> services = new ConcurrentHashMap<>();
    private final AtomicLong heapBytes = new AtomicLong();
    private long lastOffset;

    /// A service that has provisional instances.
    ///
    /// @param committed the service as the raft log has it
    /// @param instances the provisional instances by id
    private record OverlaidService(
            ServiceInstancesView committed,
            SortedMap<String, RegisteredInstance> instances,
            long heapBytes) {
        OverlaidService(ServiceInstancesView committed) {
            this(committed, Collections.emptySortedMap(), 0);
        }

        private static long sizeOf(@Nullable RegisteredInstance instance) {
            return instance == null ? 0 : InstanceSize.of(instance, null);
        }

        OverlaidService committed(ServiceInstancesView newer) {
            return new OverlaidService(newer, instances, heapBytes);
        }

        OverlaidService with(RegisteredInstance instance) {
            TreeMap<String, RegisteredInstance> all = new TreeMap<>(instances);
            RegisteredInstance replaced = all.put(instance.key().instanceId(), instance);
            return new OverlaidService(
                    committed, all, heapBytes + sizeOf(instance) - sizeOf(replaced));
        }

        OverlaidService without(String id) {
            TreeMap<String, RegisteredInstance> all = new TreeMap<>(instances);
            RegisteredInstance removed = all.remove(id);
            return new OverlaidService(committed, all, heapBytes - sizeOf(removed));
        }

        /// Returns the committed and provisional instances combined.
        ServiceInstancesView view() {
            if (instances.isEmpty()) {
                return committed;
            }
            TreeMap<String, RegisteredInstance> all = new TreeMap<>();
            committed.instances().forEach(each -> all.put(each.key().instanceId(), each));
            all.putAll(instances);
            EnumMap<ServiceInstanceStatus, Integer> counts =
                    new EnumMap<>(ServiceInstanceStatus.class);
            all.values().forEach(each -> counts.merge(each.status(), 1, Integer::sum));
            return new ServiceInstancesView(
                    committed.namespace(),
                    committed.service(),
                    committed.revision(),
                    List.copyOf(all.values()),
                    Collections.unmodifiableMap(counts));
        }

        @Nullable RegisteredInstance findCommitted(String id) {
            return committed.instances().stream()
                    .filter(each -> each.key().instanceId().equals(id))
                    .findFirst()
                    .orElse(null);
        }
    }

    /// @param downstream receives what readers of this node see
    /// @param visibleView returns a service as this node serves it, even if the service does not
    ///     exist
    /// @param isStillRenewing tests whether the instance that a log entry deletes has sent a
    ///     heartbeat to this node since
    public ProvisionalInstanceOverlay(
            AppliedChanges.Sink downstream,
            Function<ServiceName, ServiceInstancesView> visibleView,
            Predicate<AppliedChanges.Entry> isStillRenewing) {
        this.downstream = downstream;
        this.visibleView = visibleView;
        this.isStillRenewing = isStillRenewing;
    }

    /// Returns a unique negative substitute for the raft offset of a registration.
    public synchronized long nextOffset() {
        return --lastOffset;
    }

    /// Returns the estimated heap of the provisional instances. Callable from any thread.
    public long heapBytes() {
        return heapBytes.get();
    }

    /// @param next null to remove the service
    private void replace(ServiceName name, @Nullable OverlaidService next) {
        OverlaidService before = next == null ? services.remove(name) : services.put(name, next);
        heapBytes.addAndGet(
                (next == null ? 0 : next.heapBytes) - (before == null ? 0 : before.heapBytes));
    }

    /// Returns all provisional instances. Callable from any thread.
    public List<RegisteredInstance> all() {
        if (services.isEmpty()) {
            return List.of();
        }
        List<RegisteredInstance> all = new ArrayList<>();
        services.values().forEach(service -> all.addAll(service.instances.values()));
        return all;
    }

    /// Callable from any thread.
    public boolean contains(InstanceKey key) {
        OverlaidService service = services.get(ServiceName.of(key));
        return service != null && service.instances.containsKey(key.instanceId());
    }

    /// Returns the committed view of a service that has provisional instances; otherwise null.
    /// Callable from any thread.
    public @Nullable ServiceInstancesView committedView(ServiceName name) {
        OverlaidService service = services.get(name);
        return service == null ? null : service.committed;
    }

    /// Adds an instance that is not in the raft log, or differs from the version there.
    public synchronized void put(RegisteredInstance instance, long atMs) {
        ServiceName name = ServiceName.of(instance.key());
        OverlaidService before = services.get(name);
        if (before == null) {
            before = new OverlaidService(visibleView.apply(name));
        }
        String id = instance.key().instanceId();
        boolean isNew = !before.instances.containsKey(id) && before.findCommitted(id) == null;
        OverlaidService after = before.with(instance);
        replace(name, after);
        publish(after, isNew ? Kind.ADDED : Kind.MODIFIED, instance, atMs);
    }

    /// Removes a provisional instance, so that only its committed state is visible.
    public synchronized void remove(InstanceKey key, long atMs) {
        ServiceName name = ServiceName.of(key);
        OverlaidService before = services.get(name);
        RegisteredInstance instance =
                before == null ? null : before.instances.get(key.instanceId());
        if (before == null || instance == null) {
            return;
        }
        OverlaidService after = before.without(key.instanceId());
        store(name, after);
        RegisteredInstance committedInstance = after.findCommitted(key.instanceId());
        publish(
                after,
                committedInstance == null ? Kind.DELETED : Kind.MODIFIED,
                committedInstance == null ? instance : committedInstance,
                atMs);
    }

    private void store(ServiceName name, OverlaidService service) {
        if (service.instances.isEmpty()) {
            replace(name, null);
        } else {
            replace(name, service);
        }
    }

    private void publish(
            OverlaidService service, Kind kind, RegisteredInstance instance, long atMs) {
        downstream.applied(
                new AppliedChanges(
                        List.of(service.view()),
                        List.of(new AppliedChanges.Entry(kind, instance, atMs))));
    }

    @Override
    public synchronized void applied(AppliedChanges committedChanges) {
        List<AppliedChanges.Entry> changes = new ArrayList<>(committedChanges.changes().size());
        for (AppliedChanges.Entry change : committedChanges.changes()) {
            if (!isSuperseded(change) && !retainIfRenewing(change)) {
                changes.add(change);
            }
        }
        if (services.isEmpty()) {
            downstream.applied(
                    changes.size() == committedChanges.changes().size()
                            ? committedChanges
                            : with(committedChanges, changes));
            return;
        }
        List<ServiceInstancesView> views = new ArrayList<>(committedChanges.services().size());
        for (ServiceInstancesView view : committedChanges.services()) {
            ServiceName name = new ServiceName(view.namespace(), view.service());
            OverlaidService service = services.get(name);
            if (service == null) {
                views.add(view);
            } else {
                OverlaidService updated = service.committed(view);
                store(name, updated);
                views.add(updated.view());
            }
        }
        downstream.applied(new AppliedChanges(views, changes));
    }

    private static AppliedChanges with(
            AppliedChanges committedChanges, List<AppliedChanges.Entry> changes) {
        return new AppliedChanges(committedChanges.services(), changes);
    }

    /// Returns whether the provisional instance is newer than this change. If it is not, it is
    /// dropped in favor of the committed version.
    private boolean isSuperseded(AppliedChanges.Entry change) {
        InstanceKey key = change.instance().key();
        OverlaidService service = services.get(ServiceName.of(key));
        RegisteredInstance provisional =
                service == null ? null : service.instances.get(key.instanceId());
        if (service == null || provisional == null) {
            return false;
        }
        if (change.kind() == Kind.DELETED
                || change.instance().ownerStampMs() < provisional.ownerStampMs()) {
            return true;
        }
        // Keep the entry, even if it is now empty, until the service's view is processed.
        replace(ServiceName.of(key), service.without(key.instanceId()));
        return false;
    }

    private boolean retainIfRenewing(AppliedChanges.Entry change) {
        if (change.kind() != Kind.DELETED || !isStillRenewing.test(change)) {
            return false;
        }
        ServiceName name = ServiceName.of(change.instance().key());
        OverlaidService service = services.get(name);
        replace(
                name,
                (service == null ? new OverlaidService(visibleView.apply(name)) : service)
                        .with(change.instance()));
        return true;
    }
}
