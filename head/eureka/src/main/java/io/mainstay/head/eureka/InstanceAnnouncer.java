package io.mainstay.head.eureka;

import io.mainstay.common.NodeServices;
import io.mainstay.head.base.AddressAnnouncer;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.session.SelfRegistration;

import java.util.Locale;
import java.util.TreeMap;

/// Announces addresses of this node to Eureka clients.
final class InstanceAnnouncer {

    private static final int WEIGHT = 100;

    private InstanceAnnouncer() {}

    static void offer(NodeServices services) {
        services.register(
                AddressAnnouncer.InRegistry.class,
                (service, host, port) -> {
                    SelfRegistration self =
                            new SelfRegistration(
                                    services.get(ServiceRegistry.class),
                                    registration(service, host, port));
                    return AddressAnnouncer.of(self::tick, self::close);
                });
    }

    private static InstanceRegistration registration(String service, String host, int port) {
        String id = "%s:%s:%d".formatted(host, service, port);
        return new InstanceRegistration(
                new InstanceKey(
                        InstanceKey.DEFAULT_NAMESPACE, service.toUpperCase(Locale.ROOT), id),
                id,
                host,
                host,
                new RegisteredInstance.Endpoint(port, true),
                new RegisteredInstance.Endpoint(0, false),
                service,
                service,
                "",
                WEIGHT,
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                ServiceInstanceStatus.UP,
                null,
                SelfRegistration.LEASE,
                0);
    }
}
