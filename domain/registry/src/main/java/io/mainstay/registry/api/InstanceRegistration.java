package io.mainstay.registry.api;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.registry.command.CompactStringMap;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;

/// A client's request to register an instance. The fields are those of [RegisteredInstance].
///
/// @param override used only if the registry has no override for this instance (Eureka clients send
///     theirs back)
public record InstanceRegistration(
        InstanceKey key,
        String holder,
        String host,
        String ip,
        RegisteredInstance.Endpoint port,
        RegisteredInstance.Endpoint securePort,
        String vip,
        String secureVip,
        String zone,
        int weight,
        @CodedBy(CompactStringMap.class) SortedMap<String, String> labels,
        @CodedBy(CompactStringMap.class) SortedMap<String, String> metadata,
        @CodedBy(CompactStringMap.class) SortedMap<String, String> attributes,
        ServiceInstanceStatus declared,
        @CodedBy(ServiceInstanceStatus.OrZero.class) @Nullable ServiceInstanceStatus override,
        LeaseTerms lease,
        long ownerStampMs) {

    /// Returns the registration that would recreate `instance`.
    public static InstanceRegistration of(RegisteredInstance instance) {

        return new InstanceRegistration(
                instance.key(),
                instance.holder(),
                instance.host(),
                instance.ip(),
                instance.port(),
                instance.securePort(),
                instance.vip(),
                instance.secureVip(),
                instance.zone(),
                instance.ownerWeight(),
                instance.labels(),
                InstanceOverrides.ownerMetadata(instance),
                InstanceOverrides.ownerAttributes(instance),
                instance.ownerStatus(),
                instance.override(),
                instance.lease(),
                instance.ownerStampMs());
    }

    /// Returns whether `existing` already matches this registration, apart from an operator's
    /// overrides, so that it need not be proposed.
    public boolean matches(RegisteredInstance existing) {
        return existing.holder().equals(holder)
                && existing.host().equals(host)
                && existing.ip().equals(ip)
                && existing.port().equals(port)
                && existing.securePort().equals(securePort)
                && existing.vip().equals(vip)
                && existing.secureVip().equals(secureVip)
                && existing.zone().equals(zone)
                && existing.ownerWeight() == weight
                && existing.labels().equals(labels)
                && InstanceOverrides.ownerMetadata(existing).equals(metadata)
                && InstanceOverrides.ownerAttributes(existing).equals(attributes)
                && existing.declared() == declared
                && existing.ownerStatus() == declared
                && existing.lease().equals(lease);
    }

    /// Returns a copy with another declared status.
    public InstanceRegistration withDeclared(ServiceInstanceStatus status) {
        return with(status, ownerStampMs);
    }

    /// Returns a copy that is out of service, and that no change from before `stampMs` replaces.
    public InstanceRegistration drained(long stampMs) {
        return with(ServiceInstanceStatus.OUT_OF_SERVICE, Math.max(ownerStampMs, stampMs));
    }

    /// Returns a copy that replaces an instance regardless of its owner's timestamp.
    public InstanceRegistration withoutOwnerStamp() {
        return with(declared, 0);
    }

    private InstanceRegistration with(ServiceInstanceStatus status, long stampMs) {
        return new InstanceRegistration(
                key,
                holder,
                host,
                ip,
                port,
                securePort,
                vip,
                secureVip,
                zone,
                weight,
                labels,
                metadata,
                attributes,
                status,
                override,
                lease,
                stampMs);
    }
}
