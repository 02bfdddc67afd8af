package io.mainstay.registry.session;

import io.mainstay.common.Result;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one of this node's addresses registered as a service instance.
public final class SelfRegistration {

    public static final LeaseTerms LEASE = new LeaseTerms(5_000, 15_000);

    private static final Logger LOG = LoggerFactory.getLogger(SelfRegistration.class);

    private final ServiceRegistry registry;
    private final InstanceRegistration registration;
    private volatile boolean isPending;

    /// Starts false, so the instance is re-registered even if an earlier process left it in the
    /// registry.
    private volatile boolean isRegistered;

    private volatile boolean hasWarned;

    public SelfRegistration(ServiceRegistry registry, InstanceRegistration registration) {
        this.registry = registry;
        this.registration = registration;
    }

    /// Registers or renews the instance. Call about once a second, from one thread.
    public void tick() {
        if (isPending
                || (isRegistered
                        && registry.renew(registration.key(), 0) == RenewOutcome.RENEWED
                        && registry.instance(registration.key())
                                .filter(RegisteredInstance::isAwaitingStatus)
                                .isEmpty())) {
            return;
        }
        isPending = true;
        registry.register(
                registration,
                outcome -> {
                    isRegistered = outcome.isApplied();
                    if (outcome instanceof Result.Rejected(var reason, String why)
                            && reason.kind() != Result.Kind.UNAVAILABLE
                            && !hasWarned) {
                        hasWarned = true;
                        LOG.warn("Cannot register {}: {}", registration.key(), why);
                    }
                    isPending = false;
                });
    }

    /// Cancels the registration. If that is lost, the lease expires.
    public void close() {
        registry.cancel(registration.key(), _ -> {});
    }
}
