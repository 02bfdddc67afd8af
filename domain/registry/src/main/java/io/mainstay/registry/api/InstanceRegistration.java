package io.mainstay.registry.api;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;
import java.util.TreeMap;

/// What a client sends to register an instance; fields as in [RegisteredInstance].
///
/// @param override kept only if the registry holds none for this instance (Eureka clients send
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

    /// With which the instance would be registered as it is.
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

    /// The same of an owner that says another status.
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
