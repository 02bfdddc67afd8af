package io.mainstay.head.eureka;

import io.mainstay.registry.api.ChangeOutcome;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ServiceRegistry;

import java.util.List;
import java.util.function.Consumer;

/// The registry as peers change it: nothing goes back to them, and what is overtaken is not told any more.
final class InwardRegistry extends ForwardingRegistry {

    private final List<PeerOutbox> outboxes;

    InwardRegistry(ServiceRegistry registry, List<PeerOutbox> outboxes) {
        super(registry);
        this.outboxes = outboxes;
    }

    @Override
    public void register(InstanceRegistration registration, ClientOrigin origin, Consumer<ChangeOutcome> done) {
        outboxes.forEach(outbox -> outbox.registeredThere(registration.key()));
        super.register(registration, origin, done);
    }

    @Override
    public void cancel(InstanceKey key, Consumer<ChangeOutcome> done) {
        outboxes.forEach(outbox -> outbox.goneThere(key));
        super.cancel(key, done);
    }
}
