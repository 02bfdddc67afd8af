package io.mainstay.head.eureka;

import io.mainstay.common.Result;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ServiceRegistry;

import java.util.List;
import java.util.function.Consumer;

/// Applies changes received from Eureka peers. It does not replicate them back, and it drops the
/// outbox entries that they supersede.
final class PeerInboundRegistry extends ForwardingRegistry {

    private final List<EurekaPeerOutbox> outboxes;

    PeerInboundRegistry(ServiceRegistry registry, List<EurekaPeerOutbox> outboxes) {
        super(registry);
        this.outboxes = outboxes;
    }

    @Override
    public void register(
            InstanceRegistration registration, ClientOrigin origin, Consumer<Result<Long>> done) {
        outboxes.forEach(outbox -> outbox.onPeerRegistered(registration.key()));
        super.register(registration, origin, done);
    }

    @Override
    public void cancel(InstanceKey key, Consumer<Result<Long>> done) {
        outboxes.forEach(outbox -> outbox.onPeerCancelled(key));
        super.cancel(key, done);
    }
}
