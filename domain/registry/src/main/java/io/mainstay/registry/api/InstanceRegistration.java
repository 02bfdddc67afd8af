package io.mainstay.registry.api;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;
import java.util.TreeMap;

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
        SortedMap<String, String> labels,
        SortedMap<String, String> metadata,
        SortedMap<String, String> attributes,
        ServiceInstanceStatus declared,
        @Nullable ServiceInstanceStatus override,
        LeaseTerms lease,
        long ownerStampMs) {

    /// Returns the registration that would recreate `instance`.
    public static InstanceRegistration of(RegisteredInstance instance) {
        TreeMap<String, String> attributes = new TreeMap<>(instance.attributes());
        attributes.remove(RegisteredInstance.OWNER_WEIGHT_ATTRIBUTE);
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
                instance.metadata(),
                attributes,
                instance.declared(),
                instance.override(),
                instance.lease(),
                instance.ownerStampMs());
    }

    /// Returns a copy with another declared status.
    public InstanceRegistration withDeclared(ServiceInstanceStatus status) {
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
                ownerStampMs);
    }
}
