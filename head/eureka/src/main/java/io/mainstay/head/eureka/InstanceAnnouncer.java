package io.mainstay.head.eureka;

import io.mainstay.common.NodeServices;
import io.mainstay.head.base.AddressAnnouncer;
import io.mainstay.registry.api.ChangeOutcome;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Locale;
import java.util.TreeMap;

/// Keeps one of this node's addresses registered as a service instance.
final class InstanceAnnouncer implements AddressAnnouncer {

    private static final Logger LOG = LoggerFactory.getLogger(InstanceAnnouncer.class);

    private static final LeaseTerms LEASE = new LeaseTerms(5_000, 15_000);
    private static final int WEIGHT = 100;

    private final ServiceRegistry registry;
    private final InstanceRegistration registration;
    private volatile boolean isPending;

    /// Starts false, so the instance is re-registered even if an earlier process left it in the
    /// registry.
    private volatile boolean isRegistered;

    private volatile boolean hasWarned;

    static void offer(NodeServices services) {
        services.register(
                InRegistry.class,
                (service, host, port) ->
                        new InstanceAnnouncer(
                                services.get(ServiceRegistry.class), service, host, port));
    }

    private InstanceAnnouncer(ServiceRegistry registry, String service, String host, int port) {
        this.registry = registry;
        String id = "%s:%s:%d".formatted(host, service, port);
        this.registration =
                new InstanceRegistration(
                        new InstanceKey(
                                InstanceKey.DEFAULT_NAMESPACE,
                                service.toUpperCase(Locale.ROOT),
                                id),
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
                        LEASE,
                        0);
    }

    @Override
    public void tick() {
        if (isPending
                || (isRegistered
                        && registry.renew(registration.key(), 0) == RenewOutcome.RENEWED)) {
            return;
        }
        isPending = true;
        registry.register(
                registration,
                outcome -> {
                    isRegistered = outcome instanceof ChangeOutcome.Done;
                    if (outcome instanceof ChangeOutcome.Rejected(var reason, String why)
                            && reason != ChangeOutcome.Reason.UNAVAILABLE
                            && !hasWarned) {
                        hasWarned = true;
                        LOG.warn("Cannot register {}: {}", registration.key(), why);
                    }
                    isPending = false;
                });
    }

    @Override
    public void close() {
        registry.cancel(registration.key(), _ -> {});
    }
}
