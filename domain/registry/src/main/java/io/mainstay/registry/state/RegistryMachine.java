package io.mainstay.registry.state;

import io.mainstay.common.Result;
import io.mainstay.common.StoredInput;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryConflict;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.command.InstanceTombstone;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.command.RegistryCommand.Amend;
import io.mainstay.registry.command.RegistryCommand.Cancel;
import io.mainstay.registry.command.RegistryCommand.ClearOverride;
import io.mainstay.registry.command.RegistryCommand.EnableProtection;
import io.mainstay.registry.command.RegistryCommand.Evict;
import io.mainstay.registry.command.RegistryCommand.Override;
import io.mainstay.registry.command.RegistryCommand.OverrideWeight;
import io.mainstay.registry.command.RegistryCommand.PutMetadata;
import io.mainstay.registry.command.RegistryCommand.PutSettings;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.command.StringPool;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The state machine for the services of one raft group. Confined to the group's apply thread.
///
/// A service exists as long as it has instances, and its revision is the raft offset of its last
/// change, plus the [base][SlotOwnership#revisionBase] of a shard. Each publish passes the changes since the previous one to the [AppliedChanges.Sink], so
/// a batch of many commands produces one view.
public final class RegistryMachine implements StateMachine<RegistryCommand, Result<Long>> {
    private final AppliedChanges.Sink sink;
    private final StringPool stringPool = new StringPool();
    private final ServiceStore store = new ServiceStore();
    private final SlotOwnership initialOwnership;
    private final SlotStore slots;
    private final TreeSet<ServiceName> dirty = new TreeSet<>();
    private List<AppliedChanges.Entry> changes = new ArrayList<>();
    private volatile ServiceSettingsTable publishedSettings = ServiceSettingsTable.EMPTY;
    private volatile boolean hasMovedSlots;
    private volatile long nextExpiryMs = Long.MAX_VALUE;

    private volatile long publishedHeapBytes;
    // Read by the lease ticker.
    private volatile boolean protectionEnabled = true;

    public RegistryMachine(AppliedChanges.Sink sink) {
        this(sink, SlotOwnership.ALL);
    }

    /// @param sink gets every publish once the machine [has moved slots][#hasMovedSlots], also an empty one
    public RegistryMachine(AppliedChanges.Sink sink, SlotOwnership initialOwnership) {
        this.sink = sink;
        this.initialOwnership = initialOwnership;
        this.slots = new SlotStore(store, initialOwnership);
    }

    public SlotStore slots() {
        return slots;
    }

    /// Whether the group has taken part in a slot move. Any thread.
    public boolean hasMovedSlots() {
        return hasMovedSlots;
    }

    /// Returns false if an operator has turned eviction protection off. Callable from any thread.
    public boolean isProtectionEnabled() {
        return protectionEnabled;
    }

    /// Returns the estimated heap of the published instances. Any thread.
    public long heapBytes() {
        return publishedHeapBytes;
    }

    /// Returns the time at which the first retained overrides expire. Any thread.
    public long nextExpiryMs() {
        return nextExpiryMs;
    }

    /// Returns the heap of the applied instances.
    public NamespaceBytes namespaceBytes() {
        return store.namespaceBytes;
    }

    /// Returns the settings, which are at least as new as the published instances. Any thread.
    public ServiceSettingsTable settings() {
        return publishedSettings;
    }

    @java.lang.Override
    public MachineId id() {
        return MachineId.REGISTRY;
    }

    @java.lang.Override
    public RegistryCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(RegistryCommand.interning(stringPool), version, command);
    }

    @java.lang.Override
    public Applied<Result<Long>> apply(long logOffset, long timeMs, RegistryCommand command) {
        slots.appliedOffset = logOffset;
        long offset = logOffset + slots.ownership.revisionBase();
        // An export is paged by index.
        if (slots.ownership.phase() != SlotOwnership.Phase.EXPORTING) {
            store.retained.expire(timeMs);
        }
        if (RegistryCommand.serviceOf(command) instanceof ServiceName name
                && !slots.ownership.isWritable(name)) {
            return Applied.of(
                    new Result.Rejected<>(
                            RegistryConflict.MOVED,
                            "Service %s is moving to another shard; try again.".formatted(name)));
        }
        return Applied.of(
                switch (command) {
                    case Register(InstanceRegistration registration) ->
                            register(offset, timeMs, registration);
                    case RegistryCommand.RegisterIf conditional ->
                            registerIf(offset, timeMs, conditional);
                    case Cancel(InstanceKey key) -> cancel(offset, timeMs, key);
                    case RegistryCommand.CancelAsOf cancel -> cancelAsOf(offset, timeMs, cancel);
                    case RegistryCommand.EvictDrained evict -> evictDrained(offset, timeMs, evict);
                    case Evict(InstanceKey key, long registration) ->
                            evict(offset, timeMs, key, registration);
                    case Override(InstanceKey key, ServiceInstanceStatus status) ->
                            override(offset, timeMs, key, status, false);
                    case RegistryCommand.OverrideStatus(var key, var status) ->
                            override(offset, timeMs, key, status, true);
                    case RegistryCommand.RestoreStatus(var key, var fallback) ->
                            restoreStatus(offset, timeMs, key, fallback);
                    case ClearOverride(InstanceKey key, ServiceInstanceStatus declared) ->
                            clearOverride(offset, timeMs, key, declared);
                    case PutMetadata(InstanceKey key, SortedMap<String, String> entries) ->
                            putMetadata(offset, timeMs, key, entries);
                    case OverrideWeight(InstanceKey key, int weight) ->
                            overrideWeight(offset, timeMs, key, weight);
                    case EnableProtection(boolean enabled) -> enableProtection(offset, enabled);
                    case Amend(var key, var revision, var declared, var overrides) ->
                            amend(
                                    key,
                                    revision,
                                    before ->
                                            InstanceTransitions.amend(
                                                    before, declared, overrides, offset, timeMs));
                    case RegistryCommand.SetOverrides(var key, var revision, var overrides) ->
                            amend(
                                    key,
                                    revision,
                                    before ->
                                            InstanceTransitions.setOverrides(
                                                    before, overrides, offset, timeMs));
                    case RegistryCommand.RemoveRetaining remove ->
                            removeRetaining(offset, timeMs, remove);
                    case RegistryCommand.RetainOverrides retain ->
                            retainOverrides(offset, timeMs, retain);
                    case RegistryCommand.ExpireOverrides _ -> new Result.Applied<>(offset);
                    case RegistryCommand.FreezeSlots freeze -> slots.freeze(freeze);
                    case RegistryCommand.ImportSlots page -> slots.importItems(page);
                    case RegistryCommand.SettleSlots settle -> slots.settle(settle);
                    case PutSettings put -> putSettings(offset, timeMs, put);
                });
    }

    private Result<Long> register(long offset, long timeMs, InstanceRegistration registration) {
        RegisteredInstance before = find(registration.key());
        if (before != null
                && before.lease().isPersistent()
                && !registration.lease().isPersistent()) {
            // The proposer may not have seen it yet. The new lease would expire and remove it.
            return new Result.Rejected<>(
                    Result.Kind.INVALID,
                    "Instance %s is persistent; deregister it first.".formatted(before.key()));
        }
        if (store.retained.findTombstone(registration.key(), timeMs)
                        instanceof InstanceTombstone tombstone
                && tombstone.supersedes(registration)) {
            return new Result.Rejected<>(
                    RegistryConflict.STALE,
                    "Registration rejected: its client removed %s at %d, after this change (%d)."
                            .formatted(
                                    registration.key(),
                                    tombstone.stampMs(),
                                    registration.ownerStampMs()));
        }
        RegisteredInstance after = registered(before, registration, offset, timeMs);
        store.retained.remove(registration.key());
        return put(before == null ? Kind.ADDED : Kind.MODIFIED, after, offset, timeMs);
    }

    /// Returns the instance that a registration results in, with any retained overrides. Changes nothing.
    public RegisteredInstance registered(
            @Nullable RegisteredInstance before,
            InstanceRegistration registration,
            long offset,
            long timeMs) {
        RegisteredInstance after =
                InstanceTransitions.register(before, registration, offset, timeMs);
        InstanceOverrides overrides = store.retained.find(registration.key(), timeMs);
        // Enabling needs no override unless the owner is disabled.
        if (overrides != null
                && overrides.status() == ServiceInstanceStatus.UP
                && after.status() != ServiceInstanceStatus.OUT_OF_SERVICE) {
            overrides = overrides.withStatus(null);
        }
        return overrides == null
                ? after
                : InstanceTransitions.setOverrides(after, overrides, offset, timeMs);
    }

    private Result<Long> registerIf(long offset, long timeMs, RegistryCommand.RegisterIf command) {
        Result<Long> rejection = command.check(find(command.registration().key()));
        return rejection != null ? rejection : register(offset, timeMs, command.registration());
    }

    private Result<Long> cancel(long offset, long timeMs, InstanceKey key) {
        RegisteredInstance before = find(key);
        return before == null ? ServiceRegistry.NOT_FOUND : remove(before, offset, timeMs);
    }

    private Result<Long> cancelAsOf(long offset, long timeMs, RegistryCommand.CancelAsOf command) {
        RegisteredInstance current = find(command.key());
        if (current != null
                && current.holder().equals(command.holder())
                && current.ownerStampMs() > command.stampMs()) {
            return new Result.Applied<>(current.revision());
        }
        store.retained.putTombstone(
                command.key(),
                new InstanceTombstone(command.holder(), command.stampMs()),
                timeMs,
                command.retentionMs());
        return cancel(offset, timeMs, command.key());
    }

    private Result<Long> evictDrained(
            long offset, long timeMs, RegistryCommand.EvictDrained command) {
        RegisteredInstance before = find(command.key());
        Result<Long> result = evict(offset, timeMs, command.key(), command.registration());
        if (before != null && result.isApplied()) {
            store.retained.putTombstone(
                    command.key(),
                    new InstanceTombstone(before.holder(), before.ownerStampMs()),
                    timeMs,
                    command.retentionMs());
        }
        return result;
    }

    private Result<Long> evict(long offset, long timeMs, InstanceKey key, long registration) {
        RegisteredInstance before = find(key);
        if (before == null) {
            return ServiceRegistry.NOT_FOUND;
        }
        if (before.registration() > registration) {
            return new Result.Rejected<>(
                    RegistryConflict.STALE,
                    "Eviction rejected: %s registered again at offset %d, after the registration to evict (offset %d)."
                            .formatted(key, before.registration(), registration));
        }
        return remove(before, offset, timeMs);
    }

    private Result<Long> removeRetaining(
            long offset, long timeMs, RegistryCommand.RemoveRetaining command) {
        RegisteredInstance before = find(command.key());
        Result<Long> result = evict(offset, timeMs, command.key(), command.registration());
        if (before != null && result.isApplied()) {
            store.retained.put(
                    new RetainedOverrideTable.Row(
                            command.key(),
                            InstanceOverrides.of(before),
                            timeMs + command.retentionMs()));
            ServiceName name = ServiceName.of(command.key());
            if (!store.services.containsKey(name)) {
                store.retained.retainService(name, timeMs + command.retentionMs());
            }
        }
        return result;
    }

    private Result<Long> retainOverrides(
            long offset, long timeMs, RegistryCommand.RetainOverrides command) {
        InstanceKey key = command.key();
        if (find(key) != null) {
            return changedConcurrently(key);
        }
        ServiceName name = ServiceName.of(key);
        if (!store.services.containsKey(name)
                && store.settings.of(name).isEmpty()
                && !store.retained.hasService(name, timeMs)
                && store.retained.find(key, timeMs) == null) {
            return ServiceRegistry.NOT_FOUND;
        }
        store.retained.put(
                new RetainedOverrideTable.Row(
                        key, command.overrides(), timeMs + command.retentionMs()));
        return new Result.Applied<>(offset);
    }

    private Result<Long> override(
            long offset,
            long timeMs,
            InstanceKey key,
            ServiceInstanceStatus status,
            boolean keepsOwnerStatus) {
        RegisteredInstance before = find(key);
        if (before == null) {
            return ServiceRegistry.NOT_FOUND;
        }
        // As in Eureka, the current status needs no override. But a disabled owner could return to
        // traffic.
        boolean pinsStatus =
                keepsOwnerStatus
                        && status == ServiceInstanceStatus.OUT_OF_SERVICE
                        && before.override() == null;
        if (before.status() == status && !pinsStatus) {
            return new Result.Applied<>(before.revision());
        }
        RegisteredInstance after =
                InstanceTransitions.overrideStatus(before, status, offset, timeMs);
        return modify(
                keepsOwnerStatus ? InstanceTransitions.keepOwnerStatus(before, after) : after,
                offset,
                timeMs);
    }

    private Result<Long> restoreStatus(
            long offset, long timeMs, InstanceKey key, ServiceInstanceStatus fallback) {
        RegisteredInstance before = find(key);
        return clearOverride(
                offset,
                timeMs,
                key,
                before != null && InstanceTransitions.isOwnerStatusKnown(before)
                        ? before.ownerStatus()
                        : fallback);
    }

    private Result<Long> clearOverride(
            long offset, long timeMs, InstanceKey key, ServiceInstanceStatus declared) {
        RegisteredInstance before = find(key);
        if (before == null) {
            return ServiceRegistry.NOT_FOUND;
        }
        return before.override() == null
                ? new Result.Applied<>(before.revision())
                : modify(
                        InstanceTransitions.clearOverride(before, declared, offset, timeMs),
                        offset,
                        timeMs);
    }

    private Result<Long> putMetadata(
            long offset, long timeMs, InstanceKey key, SortedMap<String, String> entries) {
        RegisteredInstance before = find(key);
        if (before == null) {
            return ServiceRegistry.NOT_FOUND;
        }
        SortedMap<String, String> merged = InstanceTransitions.merge(before.metadata(), entries);
        String error = RegistryLimits.validate("metadata", merged);
        return error != null
                ? new Result.Rejected<>(Result.Kind.LIMIT, error)
                : modify(
                        InstanceTransitions.withMetadata(before, merged, offset, timeMs),
                        offset,
                        timeMs);
    }

    private Result<Long> overrideWeight(long offset, long timeMs, InstanceKey key, int weight) {
        RegisteredInstance before = find(key);
        if (before == null) {
            return ServiceRegistry.NOT_FOUND;
        }
        boolean same =
                weight == ServiceRegistry.OWNER_WEIGHT
                        ? !before.isWeightOverridden()
                        : before.isWeightOverridden() && before.weight() == weight;
        return same
                ? new Result.Applied<>(before.revision())
                : modify(
                        InstanceTransitions.overrideWeight(before, weight, offset, timeMs),
                        offset,
                        timeMs);
    }

    private Result<Long> amend(
            InstanceKey key, long revision, UnaryOperator<RegisteredInstance> change) {
        RegisteredInstance before = find(key);
        if (before == null) {
            return ServiceRegistry.NOT_FOUND;
        }
        if (before.revision() != revision) {
            return changedConcurrently(key);
        }
        RegisteredInstance after = change.apply(before);
        String error = RegistryLimits.validate("metadata", after.metadata());
        return error != null
                ? new Result.Rejected<>(Result.Kind.LIMIT, error)
                : modify(after, after.revision(), after.changedMs());
    }

    private static Result<Long> changedConcurrently(InstanceKey key) {
        return new Result.Rejected<>(
                RegistryConflict.STALE,
                "Instance %s was changed concurrently; try again.".formatted(key));
    }

    private Result<Long> putSettings(long offset, long timeMs, PutSettings put) {
        ServiceName name = new ServiceName(put.namespace(), put.service());
        ServiceSettingsTable after = store.settings.with(name, put.entries());
        String error = RegistryLimits.validate("service settings", after.of(name));
        if (error != null) {
            return new Result.Rejected<>(Result.Kind.LIMIT, error);
        }
        if (after.bytes() > ServiceSettingsTable.MAX_BYTES) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    "The settings of all services exceed %d bytes; delete unused services."
                            .formatted(ServiceSettingsTable.MAX_BYTES));
        }
        store.settings = after;
        RegisteredService service = store.services.get(name);
        if (service != null) {
            // Settings affect how instances are listed. A new revision of one notifies the
            // subscribers.
            RegisteredInstance first = service.instances().getFirst();
            modify(
                    InstanceTransitions.withMetadata(first, first.metadata(), offset, timeMs),
                    offset,
                    timeMs);
        }
        return new Result.Applied<>(offset);
    }

    private Result<Long> enableProtection(long offset, boolean enabled) {
        protectionEnabled = enabled;
        return new Result.Applied<>(offset);
    }

    /// Imports the services that match `filter`, with their revisions, from a machine that is no
    /// longer in use.
    public void importServices(RegistryMachine other, Predicate<ServiceName> filter) {
        other.store.services.forEach(
                (name, service) -> {
                    if (filter.test(name)) {
                        store.services.put(name, service);
                    }
                });
        store.recount(store.retained.rows());
    }

    /// Imports the protection switch.
    public void importProtection(RegistryMachine other) {
        protectionEnabled = other.protectionEnabled;
    }

    private @Nullable RegisteredInstance find(InstanceKey key) {
        RegisteredService service = store.services.get(ServiceName.of(key));
        return service == null ? null : service.find(key.instanceId());
    }

    private Result<Long> modify(RegisteredInstance after, long offset, long timeMs) {
        return put(Kind.MODIFIED, after, offset, timeMs);
    }

    private Result<Long> put(Kind kind, RegisteredInstance after, long offset, long timeMs) {
        store.put(after, offset);
        return recordChange(ServiceName.of(after.key()), kind, after, offset, timeMs);
    }

    private Result<Long> remove(RegisteredInstance before, long offset, long timeMs) {
        store.remove(before.key(), offset);
        return recordChange(ServiceName.of(before.key()), Kind.DELETED, before, offset, timeMs);
    }

    private Result<Long> recordChange(
            ServiceName name, Kind kind, RegisteredInstance instance, long offset, long timeMs) {
        dirty.add(name);
        changes.add(new AppliedChanges.Entry(kind, instance, timeMs));
        return new Result.Applied<>(offset);
    }

    @java.lang.Override
    public void publish(long appliedOffset) {
        boolean hasNewSettings = !store.settings.equals(publishedSettings);
        publishedSettings = store.settings;
        publishedHeapBytes = store.heapBytes;
        nextExpiryMs = store.retained.nextExpiryMs();
        slots.appliedOffset = appliedOffset;
        hasMovedSlots = slots.ownership.move() > 0;
        if (dirty.isEmpty() && !hasMovedSlots && !hasNewSettings) {
            return;
        }
        List<ServiceInstancesView> changed = new ArrayList<>(dirty.size());
        for (ServiceName name : dirty) {
            changed.add(slots.view(name));
        }
        AppliedChanges applied = new AppliedChanges(changed, changes);
        dirty.clear();
        changes = new ArrayList<>();
        sink.applied(applied);
    }

    @java.lang.Override
    public void snapshot(SnapshotSink out) {
        RegistrySnapshotCodec.write(header(), store.services, out);
    }

    private RegistrySnapshotCodec.Header header() {
        return new RegistrySnapshotCodec.Header(
                protectionEnabled,
                store.settings,
                store.retained.rows(),
                slots.ownership.move() > 0 ? slots.ownership : null);
    }

    /// Instances are immutable, so only the lists of them are copied.
    @java.lang.Override
    public FrozenState frozenState() {
        RegistrySnapshotCodec.Header header = header();
        TreeMap<ServiceName, RegisteredService> frozen = new TreeMap<>(store.services);
        frozen.replaceAll((_, service) -> service.copy());
        return out -> RegistrySnapshotCodec.write(header, frozen, out);
    }

    @java.lang.Override
    public void restore(int version, StoredInput section) {
        TreeMap<ServiceName, RegisteredService> before = new TreeMap<>(store.services);
        store.services.clear();
        RegistrySnapshotCodec.Header header =
                RegistrySnapshotCodec.read(version, section, stringPool, store.services);
        protectionEnabled = header.protectionEnabled();
        store.settings = header.settings();
        store.recount(header.retained());
        slots.ownership = Objects.requireNonNullElse(header.ownership(), initialOwnership);
        changes = RestoredSnapshotDiff.between(before, store.services);
        dirty.clear();
        dirty.addAll(before.keySet());
        dirty.addAll(store.services.keySet());
    }

    @java.lang.Override
    public int snapshotVersion() {
        return RegistrySnapshotCodec.VERSION;
    }

    @java.lang.Override
    public int writtenVersion() {
        return RegistrySnapshotCodec.versionOf(header());
    }

    @java.lang.Override
    public long digest() {
        return RegistrySnapshotCodec.digest(header(), store.services);
    }
}
