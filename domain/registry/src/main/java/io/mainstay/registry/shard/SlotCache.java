package io.mainstay.registry.shard;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceSummary;
import io.mainstay.registry.shard.CachedSlot.CachedService;
import io.mainstay.registry.shard.CachedSlot.Watch;
import io.mainstay.registry.shard.FeedProtocol.DirectoryEntry;
import io.mainstay.registry.shard.FeedProtocol.ServiceUpdate;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.state.InstanceSize;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.SlotOwnership;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Keeps in this node's views the slots of its replicas, and the watched parts of all others.
///
/// Its lock guards every [CachedSlot], and its methods need it unless noted. The views change on the
/// control shard's apply thread.
final class SlotCache {
    /// A watch here and at the leader, without its names.
    private static final int WATCH_BYTES = 200;

    private static final int DIRECTORY_ENTRY_BYTES = 320;

    /// Further services are not cached above this share of the registry's memory.
    private static final double MAX_FILL = 0.95;

    final List<CachedSlot> slots =
            IntStream.range(0, SlotMap.SLOTS).mapToObj(CachedSlot::new).toList();
    private final LocalRegistry local;
    private final Clock clock;
    private final StoreMemory memory;
    private final MemoryPool watchMemory;
    private final AtomicLong heapBytes = new AtomicLong();
    private final AtomicLong version = new AtomicLong();
    private long reservedBytes;
    private final Map<Integer, List<CachedSlot>> slotsByGroup = new HashMap<>();

    SlotCache(LocalRegistry local, Clock clock, MemoryTree tree) {
        this.local = local;
        this.clock = clock;
        this.memory = tree.store(StoreKind.INSTANCES);
        this.watchMemory = tree.pool(PoolKind.REGISTRY_WATCHES);
    }

    /// Needs no lock, like [#slotsOf], [#heapBytes] and [#version].
    CachedSlot slotOf(ServiceName name) {
        return slots.get(SlotOwnership.slotOf(name));
    }

    List<CachedSlot> slotsOf(ReadScope scope) {
        return scope.isWithinService() ? List.of(slotOf(scope.serviceName())) : slots;
    }

    List<CachedSlot> slotsIn(int group) {
        return slotsByGroup.computeIfAbsent(
                group, _ -> slots.stream().filter(slot -> slot.group == group).toList());
    }

    void assign(CachedSlot slot, int group) {
        slot.group = group;
        slotsByGroup.clear();
        unsubscribe(slot);
    }

    /// Returns the heap beside that of the local replicas.
    long heapBytes() {
        return heapBytes.get();
    }

    /// Grows with each change of a directory.
    long version() {
        return version.get();
    }

    /// Returns why the scope cannot be watched, or null if it can.
    @Nullable String checkRoom(ReadScope scope) {
        long bytes = slotsOf(scope).stream().mapToLong(slot -> slot.missingBytes(scope)).sum();
        long total = memory.usedBytes() + reservedBytes + bytes;
        if (bytes > 0 && total > MAX_FILL * memory.limitBytes()) {
            return "This node cannot cache %s: the registry would take %,d of the %,d bytes that it may use here. Use smaller namespaces or a larger heap."
                    .formatted(
                            scope.isWithinService()
                                    ? "service " + scope.serviceName()
                                    : "all of namespace " + scope.namespace(),
                            total,
                            memory.limitBytes());
        }
        return watchMemory.wouldAdmit(WATCH_BYTES)
                ? null
                : "This node watches too many services and instances; try again.";
    }

    boolean isShortOfWatches() {
        return !watchMemory.wouldAdmit(WATCH_BYTES);
    }

    void watch(CachedSlot slot, ReadScope scope) {
        Watch watch = slot.watches.get(scope);
        if (watch == null) {
            watch = new Watch();
            watch.isLoaded = slot.isKnown(scope);
            watch.reservedBytes = slot.missingBytes(scope);
            reservedBytes += watch.reservedBytes;
            watchMemory.add(sizeOf(scope));
            slot.watches.put(scope, watch);
            if (slot.isSubscribed) {
                slot.added.add(scope);
                slot.removed.remove(scope);
            }
        }
        watch.usedAt = clock.nanoTime();
    }

    static long sizeOf(ReadScope scope) {
        return WATCH_BYTES
                + HeapSize.of(scope.service())
                + HeapSize.of(scope.instanceId())
                + scope.namespace().length();
    }

    private void releaseReservation(Watch watch) {
        reservedBytes -= watch.reservedBytes;
        watch.reservedBytes = 0;
    }

    void onLoaded(CachedSlot slot, ReadScope scope, Watch watch) {
        if (!watch.isLoaded && watch.equals(slot.watches.get(scope))) {
            releaseReservation(watch);
            watch.isLoaded = true;
            if (scope.extent() == ReadScope.Extent.SERVICE) {
                local.push(knownView(slot, scope.serviceName()));
            }
        }
    }

    ServiceInstancesView knownView(CachedSlot slot, ServiceName name) {
        return local.committed(name) instanceof ServiceInstancesView view
                ? view
                : ServiceInstancesView.empty(name, slot.revision);
    }

    /// Forwards what a local replica has published for the slots that are attached to it.
    void apply(RegistryMachine machine, AppliedChanges applied) {
        List<CachedSlot> attached = attachedTo(machine);
        attached.forEach(slot -> slot.settings = machine.settings());
        Predicate<ServiceName> isAttached = name -> machine.equals(slotOf(name).source);
        List<ServiceInstancesView> views =
                applied.services().stream().filter(view -> isAttached.test(view.name())).toList();
        if (!views.isEmpty()) {
            local.apply(
                    new AppliedChanges(
                            views,
                            applied.changes().stream()
                                    .filter(
                                            change ->
                                                    isAttached.test(
                                                            ServiceName.of(
                                                                    change.instance().key())))
                                    .toList()));
            views.forEach(local::push);
        }
        advance(attached, machine);
    }

    List<CachedSlot> attachedTo(RegistryMachine machine) {
        return slots.stream().filter(slot -> machine.equals(slot.source)).toList();
    }

    private void advance(List<CachedSlot> attached, RegistryMachine machine) {
        long nowMs = local.timeMs();
        for (CachedSlot slot : attached) {
            slot.revision = machine.slots().revisionOf(slot.number);
            slot.highestRevision = slot.revision;
            slot.updatedMs = nowMs;
        }
    }

    /// Brings slots to the state of a local replica, which supplies them from now on. Runs on its apply thread.
    void attach(List<CachedSlot> some, RegistryMachine machine) {
        if (some.isEmpty()) {
            return;
        }
        Set<ServiceName> names = namesInViews(some);
        names.addAll(machine.slots().namesIn(numbersOf(some)));
        ViewUpdate update = new ViewUpdate(local);
        for (ServiceName name : names) {
            ServiceInstancesView view = machine.slots().view(name);
            CachedSlot slot = slotOf(name);
            if (!slot.isAttached()
                    || knownView(slot, name).revision() != view.revision()
                    || update.present(name).size() != view.instances().size()) {
                update.replace(slot, name, view.revision(), view.instances(), true);
            }
        }
        update.publish();
        advance(some, machine);
        for (CachedSlot slot : some) {
            slot.settings = machine.settings();
            slot.source = machine;
            slot.hasDirectory = true;
            unsubscribe(slot);
            List.copyOf(slot.directory.keySet()).forEach(name -> store(slot, name, null));
            slot.watches.forEach((scope, watch) -> onLoaded(slot, scope, watch));
        }
    }

    /// Keeps only the directory and what is in use of attached slots.
    void detach(List<CachedSlot> some) {
        if (some.isEmpty()) {
            return;
        }
        Set<Integer> numbers = numbersOf(some);
        for (ReadScope scope : local.subscribedScopes()) {
            slotsOf(scope).stream()
                    .filter(slot -> numbers.contains(slot.number))
                    .forEach(slot -> watch(slot, scope));
        }
        Set<ServiceName> names = namesInViews(some);
        some.forEach(
                slot ->
                        slot.settings.byService().keySet().stream()
                                .filter(name -> slotOf(name).equals(slot))
                                .forEach(names::add));
        ViewUpdate update = new ViewUpdate(local);
        for (ServiceName name : names) {
            CachedSlot slot = slotOf(name);
            ServiceInstancesView view = knownView(slot, name);
            watchRenewed(slot, view.instances());
            store(
                    slot,
                    new DirectoryEntry(
                            ServiceSummary.of(view),
                            slot.settings.of(name),
                            heapOf(view.instances())),
                    update.trim(slot, name));
        }
        for (CachedSlot slot : some) {
            slot.source = null;
            unsubscribe(slot);
        }
        update.publish();
    }

    void unsubscribe(CachedSlot slot) {
        slot.epoch++;
        slot.isSubscribed = false;
        slot.added.clear();
        slot.removed.clear();
    }

    private void watchRenewed(CachedSlot slot, List<RegisteredInstance> instances) {
        instances.stream()
                .map(RegisteredInstance::key)
                .filter(local::isRenewedHere)
                .forEach(key -> watch(slot, ReadScope.of(key)));
    }

    private static Set<Integer> numbersOf(List<CachedSlot> some) {
        return some.stream().map(slot -> slot.number).collect(Collectors.toSet());
    }

    private Set<ServiceName> namesInViews(List<CachedSlot> some) {
        Set<Integer> numbers = numbersOf(some);
        return local.views().namespaces().stream()
                .flatMap(namespace -> local.views().view(namespace).services().values().stream())
                .map(ServiceInstancesView::name)
                .filter(name -> numbers.contains(SlotOwnership.slotOf(name)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Applies complete updates of different services from a leader.
    void merge(List<ServiceUpdate> services) {
        ViewUpdate update = new ViewUpdate(local);
        for (ServiceUpdate service : services) {
            ServiceSummary summary = service.entry().summary();
            CachedSlot slot = slotOf(summary.name());
            List<RegisteredInstance> instances = update.present(summary.name());
            boolean isFull = service.isFull() || !service.entry().hasInstances();
            if (isFull || !service.put().isEmpty() || !service.removed().isEmpty()) {
                instances = merged(slot, isFull ? List.of() : instances, service);
                update.replace(slot, summary.name(), summary.revision(), instances, false);
            }
            store(slot, service.entry(), instances);
        }
        update.publish();
    }

    /// Records the removals from before this node has loaded their namespace.
    void addPastRemovals(List<FeedProtocol.Removal> removals) {
        Map<String, List<AppliedChanges.Entry>> byNamespace = new TreeMap<>();
        for (FeedProtocol.Removal removal : removals) {
            InstanceKey key = removal.instance().key();
            if (!slotOf(ServiceName.of(key)).isKnown(ReadScope.ofNamespace(key.namespace()))
                    && local.views().instance(key).isEmpty()) {
                byNamespace
                        .computeIfAbsent(key.namespace(), _ -> new ArrayList<>())
                        .add(
                                new AppliedChanges.Entry(
                                        RegistryView.Kind.DELETED,
                                        removal.instance(),
                                        removal.atMs()));
            }
        }
        byNamespace.forEach(local.views()::addPastChanges);
    }

    private static List<RegisteredInstance> merged(
            CachedSlot slot, List<RegisteredInstance> before, ServiceUpdate service) {
        Set<String> replaced = new HashSet<>(service.removed());
        service.put().forEach(each -> replaced.add(each.key().instanceId()));
        boolean isWhole = slot.isWatched(ReadScope.of(service.entry().summary().name()));
        // Sorting two sorted runs takes linear time.
        return Stream.concat(
                        before.stream().filter(each -> !replaced.contains(each.key().instanceId())),
                        service.put().stream()
                                .filter(
                                        each ->
                                                isWhole
                                                        || slot.watches.containsKey(
                                                                ReadScope.of(each.key()))))
                .sorted(Comparator.comparing(each -> each.key().instanceId()))
                .toList();
    }

    /// Ends the watches that were not used for this long, and drops their instances.
    void dropIdle(List<CachedSlot> some, long idleNanos) {
        long now = clock.nanoTime();
        ViewUpdate update = new ViewUpdate(local);
        for (CachedSlot slot : some) {
            Set<ServiceName> affected = new TreeSet<>();
            slot.watches.forEach(
                    (scope, watch) -> {
                        if (now - watch.usedAt <= idleNanos) {
                            return;
                        }
                        if (local.isRenewedHere(
                                new InstanceKey(
                                        scope.namespace(), scope.service(), scope.instanceId()))) {
                            watch.usedAt = now;
                        } else {
                            List<ServiceName> names =
                                    scope.isWithinService()
                                            ? List.of(scope.serviceName())
                                            : slot.directory.keySet().stream()
                                                    .filter(
                                                            name ->
                                                                    name.namespace()
                                                                            .equals(
                                                                                    scope
                                                                                            .namespace()))
                                                    .toList();
                            if (scope.extent() != ReadScope.Extent.INSTANCE && !slot.isAttached()) {
                                names.forEach(name -> watchRenewed(slot, update.present(name)));
                            }
                            if (unwatch(slot, scope, watch, idleNanos)) {
                                affected.addAll(names);
                            }
                        }
                    });
            for (ServiceName name : affected) {
                if (slot.directory.get(name) instanceof CachedService service) {
                    store(slot, service.entry(), update.trim(slot, name));
                }
            }
        }
        update.publish();
    }

    /// A reader sets `usedAt` and then reads `isLoaded`, so either it or this method sees the other.
    private boolean unwatch(CachedSlot slot, ReadScope scope, Watch watch, long idleNanos) {
        boolean wasLoaded = watch.isLoaded;
        watch.isLoaded = false;
        if (clock.nanoTime() - watch.usedAt <= idleNanos) {
            watch.isLoaded = wasLoaded;
            return false;
        }
        slot.watches.remove(scope);
        releaseReservation(watch);
        watchMemory.release(sizeOf(scope));
        if (slot.isSubscribed) {
            slot.added.remove(scope);
            slot.removed.add(scope);
        }
        return true;
    }

    private void store(CachedSlot slot, DirectoryEntry entry, List<RegisteredInstance> held) {
        ServiceName name = entry.summary().name();
        int count = entry.summary().count();
        long instanceBytes = held.size() >= count ? entry.heapBytes() : heapOf(held);
        store(
                slot,
                name,
                count == 0 && entry.settings().isEmpty()
                        ? null
                        : new CachedService(
                                entry,
                                DIRECTORY_ENTRY_BYTES
                                        + InstanceSize.ofSettings(name, entry.settings())
                                        + instanceBytes));
    }

    private void store(CachedSlot slot, ServiceName name, @Nullable CachedService next) {
        CachedService before =
                next == null ? slot.directory.remove(name) : slot.directory.put(name, next);
        heapBytes.addAndGet(
                (next == null ? 0 : next.heapBytes()) - (before == null ? 0 : before.heapBytes()));
        version.incrementAndGet();
    }

    private static long heapOf(List<RegisteredInstance> instances) {
        long bytes = 0;
        for (int i = 0; i < instances.size(); i++) {
            bytes += InstanceSize.of(instances.get(i), i == 0 ? null : instances.get(i - 1));
        }
        return bytes;
    }
}
