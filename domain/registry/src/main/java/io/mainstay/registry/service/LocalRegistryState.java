package io.mainstay.registry.service;

import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.shard.LocalRegistry;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.view.ProvisionalInstanceOverlay;
import io.mainstay.registry.view.RegistryViews;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Connects this node's views, leases, provisional instances and subscribers. Thread-safe.
final class LocalRegistryState implements LocalRegistry {
    private final Clock clock;
    private final RegistryGroups groups;
    private final LeaseTable table;
    private final RegistryViews views;
    private final PushEngine pushEngine;
    private final ProvisionalInstanceOverlay overlay;
    private final LongAdder changes = new LongAdder();
    private volatile Consumer<ServiceName> changeListener = _ -> {};

    /// @param isStillRenewing see [ProvisionalInstanceOverlay]
    LocalRegistryState(
            Clock clock,
            RegistryGroups groups,
            LeaseTable table,
            RegistryViews views,
            PushEngine pushEngine,
            Predicate<AppliedChanges.Entry> isStillRenewing) {
        this.clock = clock;
        this.groups = groups;
        this.table = table;
        this.views = views;
        this.pushEngine = pushEngine;
        // Update leases first, so that a heartbeat that follows the response finds its lease.
        this.overlay =
                new ProvisionalInstanceOverlay(
                        applied -> {
                            table.applied(applied);
                            views.applied(applied);
                        },
                        this::visibleView,
                        isStillRenewing);
    }

    ProvisionalInstanceOverlay overlay() {
        return overlay;
    }

    void onChange(Consumer<ServiceName> listener) {
        changeListener = listener;
    }

    long changeCount() {
        return changes.sum();
    }

    /// Returns a service as its services group has it, without provisional instances.
    ServiceInstancesView committedView(ServiceName name) {
        ServiceInstancesView committed = overlay.committedView(name);
        return committed != null ? committed : visibleView(name);
    }

    /// Returns a service as this node serves it. For a service that does not exist, returns an
    /// empty view at the raft group's applied offset. That offset is read first, so that it is not
    /// older than the service's removal.
    ServiceInstancesView visibleView(ServiceName name) {
        long applied = Math.max(0, groups.homeOf(name).status().appliedOffset());
        ServiceInstancesView existing = views.view(name.namespace()).service(name.service());
        return existing != null ? existing : ServiceInstancesView.empty(name, applied);
    }

    @Override
    public @Nullable ServiceInstancesView committed(ServiceName name) {
        ServiceInstancesView committed = overlay.committedView(name);
        return committed == null
                ? views.view(name.namespace()).service(name.service())
                : committed.instances().isEmpty() ? null : committed;
    }

    @Override
    public RegistryViews views() {
        return views;
    }

    @Override
    public void apply(AppliedChanges applied) {
        overlay.applied(applied);
        applied.services().forEach(service -> changeListener.accept(service.name()));
        changes.add(applied.changes().size());
    }

    @Override
    public void push(ServiceInstancesView view) {
        pushEngine.offer(view);
    }

    @Override
    public boolean awaitsFirstPush(ServiceName name) {
        return pushEngine.awaitsView(name);
    }

    @Override
    public void adopt(List<RegisteredInstance> instances) {
        instances.stream().filter(each -> !overlay.contains(each.key())).forEach(table::add);
    }

    @Override
    public void release(Set<InstanceKey> keys) {
        keys.stream().filter(key -> !overlay.contains(key)).forEach(table::release);
        views.forgetChanges(keys);
    }

    @Override
    public boolean isRenewedHere(InstanceKey key) {
        LeaseSlot slot = table.find(key);
        return slot != null
                && slot.node() == groups.groups().get().nodeId()
                && slot.remainingMs(clock.nanoTime()) > 0;
    }

    @Override
    public List<ReadScope> subscribedScopes() {
        return Stream.concat(
                        pushEngine.subscribedServices().stream().map(ReadScope::of),
                        views.subscribedNamespaces().stream().map(ReadScope::ofNamespace))
                .toList();
    }

    @Override
    public long timeMs() {
        return groups.groups().get().meta().timeMs();
    }
}
