package io.mainstay.registry.command;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ServiceInstanceStatus;

import java.util.SortedMap;

/// A registry change, as stored in the log of the service's raft group. Renewals are not commands,
/// because leases are soft state.
///
/// Every command is idempotent, so it can be resent after an unknown outcome.
public sealed interface RegistryCommand {

    record Register(InstanceRegistration registration) implements RegistryCommand {}

    record Cancel(InstanceKey key) implements RegistryCommand {}

    /// Removes an instance whose lease expired.
    ///
    /// @param registration raft offset of the registration to evict; a newer registration is kept
    record Evict(InstanceKey key, long registration) implements RegistryCommand {}

    record Override(InstanceKey key, ServiceInstanceStatus status) implements RegistryCommand {}

    record ClearOverride(InstanceKey key, ServiceInstanceStatus declared)
            implements RegistryCommand {}

    /// @param weight an operator's weight, or
    ///     [io.mainstay.registry.api.ServiceRegistry#OWNER_WEIGHT]
    record OverrideWeight(InstanceKey key, int weight) implements RegistryCommand {}

    record PutMetadata(InstanceKey key, SortedMap<String, String> entries)
            implements RegistryCommand {}

    /// Replaces the declared status and an operator's overrides, unless the instance has changed
    /// since `revision`.
    record Amend(
            InstanceKey key,
            long revision,
            ServiceInstanceStatus declared,
            InstanceOverrides overrides)
            implements RegistryCommand {}

    /// Sets some of a service's settings. An empty value removes the entry.
    record PutSettings(String namespace, String service, SortedMap<String, String> entries)
            implements RegistryCommand {}

    /// Turns eviction protection on or off for the whole cluster. Stored in the registry's raft
    /// group with the lowest id.
    record EnableProtection(boolean enabled) implements RegistryCommand {}
}
