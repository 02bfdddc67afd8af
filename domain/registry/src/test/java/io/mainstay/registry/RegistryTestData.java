package io.mainstay.registry;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Registrations for tests.
public final class RegistryTestData {
    private RegistryTestData() {}

    public static InstanceKey key(String service, String id) {
        return new InstanceKey(InstanceKey.DEFAULT_NAMESPACE, service, id);
    }

    /// Returns the leases of a service by instance id.
    public static Map<String, LeaseView> leases(ServiceRegistry registry, String service) {
        CompletableFuture<Map<String, LeaseView>> response = new CompletableFuture<>();
        registry.leases(InstanceKey.DEFAULT_NAMESPACE, service, response::complete);
        return response.orTimeout(60, TimeUnit.SECONDS).join();
    }

    public static InstanceRegistration registration(
            InstanceKey key, ServiceInstanceStatus status, LeaseTerms lease) {
        return registration(key, status, lease, 0);
    }

    /// Returns an UP instance in a zone. Odd versions are stored as labels, even ones as metadata,
    /// as Eureka clients do.
    public static InstanceRegistration registration(
            String service, String id, String zone, String version) {
        SortedMap<String, String> named = new TreeMap<>(java.util.Map.of("version", version));
        boolean odd = Integer.parseInt(version) % 2 == 1;
        return new InstanceRegistration(
                key(service, id),
                id,
                "host",
                "127.0.0.1",
                new Endpoint(8080, true),
                new Endpoint(443, false),
                "",
                "",
                zone,
                100,
                odd ? named : Collections.emptySortedMap(),
                odd ? Collections.emptySortedMap() : named,
                Collections.emptySortedMap(),
                ServiceInstanceStatus.UP,
                null,
                new LeaseTerms(1_000, 5_000),
                0);
    }

    public static InstanceRegistration registration(
            InstanceKey key, ServiceInstanceStatus status, LeaseTerms lease, long ownerStampMs) {
        SortedMap<String, String> metadata =
                new TreeMap<>(java.util.Map.of("a", "1", "größe", "\u2603"));
        return new InstanceRegistration(
                key,
                key.instanceId(),
                "host",
                "127.0.0.1",
                new Endpoint(8080, true),
                new Endpoint(443, false),
                "vip",
                "",
                "zone-1",
                100,
                Collections.emptySortedMap(),
                metadata,
                new TreeMap<>(java.util.Map.of("eureka.homePageUrl", "http://host/")),
                status,
                null,
                lease,
                ownerStampMs);
    }

    /// Returns a copy whose metadata names its machine.
    public static InstanceRegistration onMachine(InstanceRegistration r, String machine) {
        SortedMap<String, String> metadata = new TreeMap<>(r.metadata());
        metadata.put("mainstay.machine", machine);
        return of(r, r.holder(), metadata);
    }

    /// Returns a copy that a streaming client holds.
    public static InstanceRegistration heldBy(String client, InstanceRegistration r) {
        return of(r, client, r.metadata());
    }

    private static InstanceRegistration of(
            InstanceRegistration r, String holder, SortedMap<String, String> metadata) {
        return new InstanceRegistration(
                r.key(),
                holder,
                r.host(),
                r.ip(),
                r.port(),
                r.securePort(),
                r.vip(),
                r.secureVip(),
                r.zone(),
                r.weight(),
                r.labels(),
                metadata,
                r.attributes(),
                r.declared(),
                r.override(),
                r.lease(),
                r.ownerStampMs());
    }
}
