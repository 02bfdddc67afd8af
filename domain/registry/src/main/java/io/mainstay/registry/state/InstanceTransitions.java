package io.mainstay.registry.state;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ServiceRegistry;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// How one instance becomes another; pure functions.
public final class InstanceTransitions {
    private InstanceTransitions() {}

    /// A registration replaces what was there, except an operator's override and weight, the time of the first UP, and data that is newer by
    /// its owner's own stamp: then only the lease begins anew, as Eureka does it.
    ///
    /// @param before null if the instance is new
    public static RegisteredInstance register(
            @Nullable RegisteredInstance before, InstanceRegistration r, long offset, long timeMs) {
        if (before != null && r.ownerStampMs() != 0 && before.ownerStampMs() > r.ownerStampMs()) {
            return copyWith(
                    before,
                    before.declared(),
                    before.override(),
                    before.metadata(),
                    offset,
                    timeMs,
                    offset);
        }
        ServiceInstanceStatus override =
                before != null && before.override() != null ? before.override() : r.override();
        long upSinceMs = before == null ? 0 : before.upSinceMs();
        ServiceInstanceStatus status = RegisteredInstance.status(r.declared(), override);
        if (upSinceMs == 0 && status == ServiceInstanceStatus.UP) {
            upSinceMs = timeMs;
        }
        RegisteredInstance weightOverride = before != null && before.isWeightOverridden() ? before : null;
        return new RegisteredInstance(
                r.key(),
                r.holder(),
                r.host(),
                r.ip(),
                r.port(),
                r.securePort(),
                r.vip(),
                r.secureVip(),
                r.zone(),
                weightOverride == null ? r.weight() : weightOverride.weight(),
                r.labels(),
                r.metadata(),
                withOwnerWeight(r.attributes(), weightOverride == null ? null : r.weight()),
                r.declared(),
                override,
                r.lease(),
                timeMs,
                upSinceMs,
                timeMs,
                r.ownerStampMs(),
                offset,
                offset);
    }

    /// Counts until the owner says something else: so the status becomes the operator's whatever the owner said before.
    static RegisteredInstance overrideStatus(RegisteredInstance before, ServiceInstanceStatus status, long offset, long timeMs) {
        return copyWith(
                before, status, status, before.metadata(), offset, timeMs, before.registration());
    }

    static RegisteredInstance clearOverride(RegisteredInstance before, ServiceInstanceStatus declared, long offset, long timeMs) {
        return copyWith(
                before, declared, null, before.metadata(), offset, timeMs, before.registration());
    }

    /// @param weight an operator's, or [ServiceRegistry#OWNER_WEIGHT]
    static RegisteredInstance overrideWeight(RegisteredInstance before, int weight, long offset, long timeMs) {
        boolean restoreOwnerWeight = weight == ServiceRegistry.OWNER_WEIGHT;
        return copyWith(
                before,
                restoreOwnerWeight ? before.ownerWeight() : weight,
                withOwnerWeight(before.attributes(), restoreOwnerWeight ? null : before.ownerWeight()),
                before.declared(),
                before.override(),
                before.metadata(),
                offset,
                timeMs,
                before.registration());
    }

    /// The attribute is this machine's alone: an owner that brings one of that name loses it.
    private static SortedMap<String, String> withOwnerWeight(
            SortedMap<String, String> attributes, @Nullable Integer weight) {
        if (weight == null && !attributes.containsKey(RegisteredInstance.OWNER_WEIGHT_ATTRIBUTE)) {
            return attributes;
        }
        TreeMap<String, String> all = new TreeMap<>(attributes);
        if (weight == null) {
            all.remove(RegisteredInstance.OWNER_WEIGHT_ATTRIBUTE);
        } else {
            all.put(RegisteredInstance.OWNER_WEIGHT_ATTRIBUTE, weight.toString());
        }
        return Collections.unmodifiableSortedMap(all);
    }

    static RegisteredInstance withMetadata(
            RegisteredInstance before, SortedMap<String, String> metadata, long offset, long timeMs) {
        return copyWith(
                before,
                before.declared(),
                before.override(),
                metadata,
                offset,
                timeMs,
                before.registration());
    }

    static SortedMap<String, String> merge(
            SortedMap<String, String> existing, SortedMap<String, String> added) {
        TreeMap<String, String> merged = new TreeMap<>(existing);
        merged.putAll(added);
        return Collections.unmodifiableSortedMap(merged);
    }

    private static RegisteredInstance copyWith(
            RegisteredInstance i,
            ServiceInstanceStatus declared,
            @Nullable ServiceInstanceStatus override,
            SortedMap<String, String> metadata,
            long offset,
            long timeMs,
            long registration) {
        return copyWith(
                i,
                i.weight(),
                i.attributes(),
                declared,
                override,
                metadata,
                offset,
                timeMs,
                registration);
    }

    private static RegisteredInstance copyWith(
            RegisteredInstance i,
            int weight,
            SortedMap<String, String> attributes,
            ServiceInstanceStatus declared,
            @Nullable ServiceInstanceStatus override,
            SortedMap<String, String> metadata,
            long offset,
            long timeMs,
            long registration) {
        ServiceInstanceStatus status = RegisteredInstance.status(declared, override);
        long upSinceMs = i.upSinceMs() == 0 && status == ServiceInstanceStatus.UP ? timeMs : i.upSinceMs();
        return new RegisteredInstance(
                i.key(),
                i.holder(),
                i.host(),
                i.ip(),
                i.port(),
                i.securePort(),
                i.vip(),
                i.secureVip(),
                i.zone(),
                weight,
                i.labels(),
                metadata,
                attributes,
                declared,
                override,
                i.lease(),
                i.registeredMs(),
                upSinceMs,
                timeMs,
                i.ownerStampMs(),
                offset,
                registration);
    }
}
