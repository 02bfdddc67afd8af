package io.mainstay.head.http.registry;

import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// A registered instance of a service.
record InstanceJson(
        String namespace,
        String service,
        String instanceId,
        ServiceInstanceStatus status,
        ServiceInstanceStatus declared,
        String override,
        String host,
        String ip,
        int port,
        int securePort,
        String zone,
        int weight,
        int ownWeight,
        @Nullable NacosInstanceJson nacos,
        Map<String, String> metadata,
        int leaseIntervalMs,
        int leaseDurationMs,
        long registeredMs,
        long changedMs,
        long revision,
        @Nullable Long lastBeatAgeMs,
        @Nullable Long leaseLeftMs,
        @Nullable String held,
        @Nullable Long beats) {

    static InstanceJson of(RegisteredInstance instance, @Nullable LeaseView lease) {

        return new InstanceJson(
                instance.key().namespace(),
                instance.key().service(),
                instance.key().instanceId(),
                instance.status(),
                instance.ownerStatus(),
                instance.override() == null ? "" : instance.override().name(),
                instance.host(),
                instance.ip(),
                instance.port().enabled() ? instance.port().number() : 0,
                instance.securePort().enabled() ? instance.securePort().number() : 0,
                instance.zone(),
                instance.weight(),
                instance.ownerWeight(),
                NacosInstanceJson.of(instance),
                instance.metadata(),
                instance.lease().intervalMs(),
                instance.lease().durationMs(),
                instance.registeredMs(),
                instance.changedMs(),
                instance.revision(),
                lease == null ? null : lease.lastHeartbeatAgeMs(),
                lease == null ? null : lease.remainingMs(),
                lease == null ? null : lease.suspendReason(),
                lease == null ? null : lease.heartbeats());
    }
}
