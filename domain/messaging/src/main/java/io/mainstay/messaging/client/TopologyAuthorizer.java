package io.mainstay.messaging.client;

import io.mainstay.common.Check;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteExchange;
import io.mainstay.messaging.api.TopologyChange.Unbind;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.platform.Secrets;

/// Checks a client's topology changes before they are proposed: permissions, reserved names and the owners of exclusive queues. The order of the checks and the messages are RabbitMQ's.
///
/// @param <E> the protocol's exception
public final class TopologyAuthorizer<E extends Exception> {
    private static final String RESERVED_PREFIX = "amq.";
    private static final String GENERATED_NAME_PREFIX = "amq.gen-";

    private final MessagingClient<E> client;
    private final ClientPermissions<E> permissions;
    private final ClientErrors<E> errors;

    public TopologyAuthorizer(MessagingClient<E> client) {
        this.client = client;
        this.permissions = client.permissions();
        this.errors = client.errors();
    }

    /// Returns the change to propose, in which a queue without a name has a generated one.
    public TopologyChange authorize(TopologyChange change) throws E {
        TopologyChange effective = change;
        switch (change) {
            case DeclareQueue declare -> effective = checkQueue(declare);
            case DeclareExchange declare -> checkExchange(declare);
            case DeleteExchange delete -> {
                checkNotDefaultExchange(delete.name());
                checkNotSystemExchange(ownVhost(delete.vhost()), delete.name());
                permissions.checkExchange(Operation.CONFIGURE, delete.name());
            }
            case Bind bind -> {
                checkBindPermissions(bind.source(), bind.destination(), bind.toExchange());
                checkBinding(
                        ownVhost(bind.vhost()),
                        bind.source(),
                        bind.destination(),
                        bind.toExchange(),
                        bind.routingKey());
            }
            case Unbind unbind -> checkUnbind(unbind);
            default -> throw new IllegalArgumentException("Not a change for clients: " + change);
        }
        permissions.checkTopicRoutes(effective);
        return effective;
    }

    /// Whether the user has the permissions for a binding, whose queue need not exist yet.
    boolean mayBind(Bind bind) {
        try {
            checkBindPermissions(bind.source(), bind.destination(), false);
            permissions.checkTopic(
                    Operation.READ,
                    client.requireExchange(client.vhost(), bind.source()),
                    bind.routingKey());
            return true;
        } catch (Exception refused) {
            return false;
        }
    }

    private VhostView ownVhost(String name) throws E {
        Check.that(name.equals(client.identity().vhost()), "change names another vhost: %s", name);
        return client.vhost();
    }

    private DeclareQueue checkQueue(DeclareQueue declare) throws E {
        FieldTable arguments = declare.arguments();
        boolean generated = declare.name().isEmpty();
        if (generated) {
            checkServerNamedAllowed(arguments);
        }
        String name = generated ? GENERATED_NAME_PREFIX + Secrets.text(16) : declare.name();
        QueueView existing = ownVhost(declare.vhost()).queue(name);
        permissions.checkQueue(Operation.CONFIGURE, name);
        client.services().messaging().traffic().increment(TrafficCounters.Counter.QUEUES_DECLARED);
        if (existing != null) {
            client.checkOwner(existing);
        } else {
            if (!generated) {
                checkNotReserved("queue", name);
            }
            if (arguments.get(QueueView.COLOCATE_WITH) instanceof String partner
                    && !partner.equals(QueueView.JMS_COLOCATION)) {
                permissions.checkQueue(Operation.READ, partner);
            }
            if (client.services()
                    .messaging()
                    .topology()
                    .view()
                    .createsTopicStream(declare.vhost(), name, arguments)) {
                permissions.checkQueue(Operation.READ, name);
            }
            if (arguments.get("x-dead-letter-exchange") instanceof String exchange) {
                permissions.checkQueue(Operation.READ, name);
                permissions.checkExchange(Operation.WRITE, exchange);
            }
        }
        return new DeclareQueue(
                declare.vhost(),
                name,
                declare.durable(),
                declare.autoDelete(),
                declare.owner(),
                arguments);
    }

    private void checkExchange(DeclareExchange declare) throws E {
        String name = declare.name();
        checkNotDefaultExchange(name);
        permissions.checkExchange(Operation.CONFIGURE, name);
        if (declare.arguments().get("alternate-exchange") instanceof String alternate) {
            permissions.checkExchange(Operation.READ, name);
            permissions.checkExchange(Operation.WRITE, alternate);
        }
        if (ownVhost(declare.vhost()).exchange(name) == null) {
            checkNotReserved("exchange", name);
        }
    }

    /// Passes even if the binding, its source or its destination does not exist. RabbitMQ clients rely on this.
    private void checkUnbind(Unbind unbind) throws E {
        VhostView vhost = ownVhost(unbind.vhost());
        String destination = unbind.destination();
        checkBindPermissions(unbind.source(), destination, unbind.toExchange());
        if (vhost.exchange(unbind.source()) != null
                && (unbind.toExchange()
                        ? vhost.exchange(destination) != null
                        : vhost.queue(destination) != null)) {
            checkBinding(
                    vhost, unbind.source(), destination, unbind.toExchange(), unbind.routingKey());
        }
    }

    private void checkBindPermissions(String source, String destination, boolean toExchange)
            throws E {
        checkNotDefaultExchange(source);
        if (toExchange) {
            checkNotDefaultExchange(destination);
            permissions.checkExchange(Operation.WRITE, destination);
        } else {
            permissions.checkQueue(Operation.WRITE, destination);
        }
        permissions.checkExchange(Operation.READ, source);
    }

    private void checkBinding(
            VhostView vhost, String source, String destination, boolean toExchange, String key)
            throws E {
        ExchangeView exchange = client.requireExchange(vhost, source);
        if (toExchange) {
            client.requireExchange(vhost, destination);
        } else {
            client.requireAccessibleQueue(destination);
        }
        permissions.checkTopic(Operation.READ, exchange, key);
    }

    /// @param kind `queue` or `exchange`
    private void checkNotReserved(String kind, String name) throws E {
        if (name.startsWith(RESERVED_PREFIX)) {
            throw errors.create(
                    ClientErrors.Kind.ACCESS_REFUSED,
                    "%s name '%s' contains reserved prefix 'amq.*'".formatted(kind, name));
        }
    }

    /// Rejects the deletion of a system exchange.
    private void checkNotSystemExchange(VhostView vhost, String exchange) throws E {
        if (exchange.startsWith(RESERVED_PREFIX)) {
            throw errors.create(
                    ClientErrors.Kind.ACCESS_REFUSED,
                    "deletion of system exchange '%s' in vhost '%s' not allowed"
                            .formatted(exchange, vhost.name()));
        }
    }

    public void checkNotDefaultExchange(String exchange) throws E {
        if (exchange.isEmpty()) {
            throw errors.create(
                    ClientErrors.Kind.ACCESS_REFUSED,
                    "operation not permitted on the default exchange");
        }
    }

    /// Rejects server-named quorum queues and streams. Such a name is tied to a connection, and
    /// these types outlive it.
    private void checkServerNamedAllowed(FieldTable arguments) throws E {
        Object type = arguments.get("x-queue-type");
        if ("quorum".equals(type) || "stream".equals(type)) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "Cannot declare a server-named queue for type rabbit_%s_queue".formatted(type));
        }
    }
}
