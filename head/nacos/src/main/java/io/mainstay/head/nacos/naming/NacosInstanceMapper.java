package io.mainstay.head.nacos.naming;

import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.NacosAttributes;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceSummary;

import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts between Nacos instances and registry instances. Values without a field in the registry
/// are stored as attributes.
public final class NacosInstanceMapper {

    /// The holder of instances that no connection owns: persistent ones, and those with HTTP heartbeats.
    static final String UNCONNECTED_HOLDER = "nacos";

    /// The holder of the addresses that nodes announce for themselves.
    public static final String NODE_HOLDER = "nacos-announcer";

    /// The holder of instances that mirror those of a Nacos server.
    public static final String BRIDGE_HOLDER = "nacos-bridge";

    /// `GROUP@@name` as registered. Absent on instances of other protocols.
    static final String SERVICE = ServiceSummary.SPELLING_ATTRIBUTE;

    /// The address from which a persistent instance was registered, which decides if it is probed.
    static final String SOURCE = "nacos.source";

    /// Present if a user has logged in to register a persistent instance, so any address is probed.
    static final String AUTHENTICATED = "nacos.authenticated";

    private static final String ID = "nacos.instanceId";

    /// Needed because the status of an instance that is both disabled and unhealthy is DOWN.
    private static final String DISABLED = "nacos.disabled";

    /// The metadata key by which Spring Cloud Alibaba marks an HTTPS port.
    private static final String SECURE = "secure";

    /// Nacos's default of `nacos.naming.clean.expired-metadata.expired-time`.
    static final int OVERRIDE_RETENTION_MS = 60_000;

    private NacosInstanceMapper() {}

    /// The sender of a registration, which matters only if the lease is persistent.
    ///
    /// @param address see [#SOURCE]
    public record Source(String address, boolean isAuthenticated) {
        public static final Source NONE = new Source("", false);
    }

    /// @throws NacosException if the instance exceeds a limit of the registry
    public static InstanceRegistration toRegistration(
            NacosServiceName service,
            NacosInstance instance,
            String holder,
            LeaseTerms lease,
            Source source) {
        NacosInstanceAddress address = instance.address();
        InstanceKey key = address.keyIn(service);
        int weight = NacosAttributes.scaleWeight(instance.weight());
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put(SERVICE, service.grouped());
        if (!instance.id().isEmpty() && !instance.id().equals(key.instanceId())) {
            attributes.put(ID, instance.id());
        }
        if (weight / NacosAttributes.WEIGHT_SCALE != instance.weight()) {
            attributes.put(NacosAttributes.WEIGHT, Double.toString(instance.weight()));
        }
        if (!instance.enabled()) {
            attributes.put(DISABLED, "true");
        }
        if (lease.isPersistent()) {
            attributes.put(SOURCE, source.address());
            if (source.isAuthenticated()) {
                attributes.put(AUTHENTICATED, "true");
            }
        }
        boolean isSecure = Boolean.parseBoolean(instance.metadata().get(SECURE));
        String vip = key.service().toLowerCase(Locale.ROOT);
        InstanceRegistration registration =
                new InstanceRegistration(
                        key,
                        holder,
                        address.ip(),
                        address.ip(),
                        new RegisteredInstance.Endpoint(address.port(), !isSecure),
                        new RegisteredInstance.Endpoint(isSecure ? address.port() : 0, isSecure),
                        vip,
                        vip,
                        instance.metadata().getOrDefault("zone", ""),
                        weight,
                        new TreeMap<>(Map.of(NacosAttributes.CLUSTER_LABEL, address.cluster())),
                        instance.metadata(),
                        attributes,
                        status(instance.healthy(), instance.enabled()),
                        null,
                        lease,
                        0);
        String error = RegistryLimits.validate(registration);
        if (error != null) {
            throw NacosException.invalid(error);
        }
        return registration;
    }

    /// Returns how long Nacos keeps the overrides of a removed instance; 0 for other protocols.
    static int overrideRetentionMs(RegisteredInstance instance, boolean isEvicted) {
        if (!instance.attributes().containsKey(SERVICE)) {
            return 0;
        }
        // Nacos lists an instance without heartbeats as unhealthy before it removes it.
        int unhealthyMs =
                isEvicted && instance.holder().equals(UNCONNECTED_HOLDER)
                        ? toNacos(instance).deleteTimeoutMs() - instance.lease().durationMs()
                        : 0;
        return OVERRIDE_RETENTION_MS + Math.max(0, unhealthyMs);
    }

    private static ServiceInstanceStatus status(boolean healthy, boolean enabled) {
        if (!healthy) {
            return ServiceInstanceStatus.DOWN;
        }
        return enabled ? ServiceInstanceStatus.UP : ServiceInstanceStatus.OUT_OF_SERVICE;
    }

    /// Returns the declared status of a Nacos instance after a change of its health.
    static ServiceInstanceStatus declaredStatus(RegisteredInstance instance, boolean healthy) {
        return status(healthy, !instance.attributes().containsKey(DISABLED));
    }

    static boolean isDeclaredEnabled(RegisteredInstance instance) {
        return instance.ownerStatus() != ServiceInstanceStatus.OUT_OF_SERVICE
                && !instance.attributes().containsKey(DISABLED);
    }

    public static NacosInstance toNacos(RegisteredInstance instance) {
        SortedMap<String, String> metadata = instance.metadata();
        if (instance.securePort().enabled() && !Boolean.parseBoolean(metadata.get(SECURE))) {
            metadata = new TreeMap<>(metadata);
            metadata.put(SECURE, "true");
        }

        ServiceInstanceStatus status = instance.status();
        return new NacosInstance(
                addressOf(instance),
                instance.attributes().getOrDefault(ID, instance.key().instanceId()),
                NacosAttributes.weightOf(instance),
                status == ServiceInstanceStatus.UP
                        || status == ServiceInstanceStatus.OUT_OF_SERVICE,
                instance.override() == null
                        ? isDeclaredEnabled(instance)
                        : instance.override() != ServiceInstanceStatus.OUT_OF_SERVICE,
                !instance.lease().isPersistent(),
                metadata);
    }

    static NacosInstanceAddress addressOf(RegisteredInstance instance) {
        return new NacosInstanceAddress(
                instance.ip().isEmpty() ? instance.host() : instance.ip(),
                (instance.securePort().enabled() ? instance.securePort() : instance.port())
                        .number(),
                NacosAttributes.clusterOf(instance));
    }
}
