package io.mainstay.registry.lease;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.state.AppliedChanges;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Holds a [LeaseSlot] for each registration on this node. Apply threads add and remove slots (each
/// service belongs to one thread), any thread looks them up and renews them, and the decider
/// iterates over them.
public final class LeaseTable implements AppliedChanges.Sink {

    private final LongSupplier nanoTime;
    private final AtomicLong servicesVersion = new AtomicLong();
    private final Set<InstanceKey> persistent = ConcurrentHashMap.newKeySet();
    private final ConcurrentHashMap<InstanceKey, LeaseSlot> slots = new ConcurrentHashMap<>();
    private final ConcurrentSkipListMap<ServiceName, ServiceLeases> services =
            new ConcurrentSkipListMap<>();

    /// The leases of one service, sorted by instance id.
    ///
    /// @param version incremented after each change of `byInstanceId`
    public record ServiceLeases(
            ServiceName name,
            ConcurrentSkipListMap<String, LeaseSlot> byInstanceId,
            AtomicLong version) {}

    public LeaseTable(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public void applied(AppliedChanges applied) {
        for (AppliedChanges.Entry change : lastOfEach(applied.changes())) {
            if (change.kind() == Kind.DELETED) {
                release(change.instance().key());
            } else {
                add(change.instance());
            }
        }
    }

    public void add(RegisteredInstance instance) {
        if (instance.lease().isPersistent()) {
            persistent.add(instance.key());
            remove(instance.key());
        } else {
            persistent.remove(instance.key());
            put(instance);
        }
    }

    public void release(InstanceKey key) {
        persistent.remove(key);
        remove(key);
    }

    /// Keeps only the last change per instance. A rebuilt raft group reports instances that its
    /// snapshot lacks as deleted, then adds them again from its log. A heartbeat in between must
    /// still find its lease.
    private static Collection<AppliedChanges.Entry> lastOfEach(List<AppliedChanges.Entry> changes) {
        if (changes.size() < 2) {
            return changes;
        }
        LinkedHashMap<InstanceKey, AppliedChanges.Entry> last = new LinkedHashMap<>();
        for (AppliedChanges.Entry change : changes) {
            last.put(change.instance().key(), change);
        }
        return last.values();
    }

    private void put(RegisteredInstance instance) {
        InstanceKey key = instance.key();
        LeaseSlot existing = slots.get(key);
        if (existing != null && existing.registration() == instance.registration()) {
            return;
        }
        LeaseSlot slot = new LeaseSlot(instance, nanoTime.getAsLong());
        ServiceLeases service =
                services.computeIfAbsent(
                        ServiceName.of(key),
                        name ->
                                new ServiceLeases(
                                        name, new ConcurrentSkipListMap<>(), new AtomicLong()));
        if (service.byInstanceId().isEmpty()) {
            servicesVersion.incrementAndGet();
        }
        service.byInstanceId().put(key.instanceId(), slot);
        service.version().incrementAndGet();
        if (existing != null) {
            slot.inheritHolder(existing);
        }
        slots.put(key, slot);
    }

    private void remove(InstanceKey key) {
        slots.remove(key);
        ServiceName name = ServiceName.of(key);
        ServiceLeases service = services.get(name);
        if (service != null) {
            service.byInstanceId().remove(key.instanceId());
            service.version().incrementAndGet();
            if (service.byInstanceId().isEmpty()) {
                services.remove(name);
                servicesVersion.incrementAndGet();
            }
        }
    }

    /// Returns a live view of the persistent instances, which have no slot.
    public Set<InstanceKey> persistent() {
        return Collections.unmodifiableSet(persistent);
    }

    public int size() {
        return slots.size();
    }

    public @Nullable LeaseSlot find(InstanceKey key) {
        return slots.get(key);
    }

    public Collection<LeaseSlot> of(ServiceName name) {
        ServiceLeases service = services.get(name);
        return service == null ? List.of() : service.byInstanceId().values();
    }

    /// Like [#of], but only the instances whose ids follow `instanceId`.
    public Collection<LeaseSlot> after(ServiceName name, String instanceId) {
        ServiceLeases service = services.get(name);
        return service == null
                ? List.of()
                : service.byInstanceId().tailMap(instanceId, false).values();
    }

    /// Grows after each change of [#services].
    public long servicesVersion() {
        return servicesVersion.get();
    }

    /// Returns all services, sorted by name.
    public Collection<ServiceLeases> services() {
        return services.values();
    }
}
