package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ClientPermissions;

/// Handles the methods of the AMQP `exchange` class. Confined to the event loop.
final class ExchangeMethods {

    private final AmqpChannel channel;

    ExchangeMethods(AmqpChannel channel) {
        this.channel = channel;
    }

    void declare(AmqpMethod.ExchangeDeclare declare) throws AmqpException {
        String name = AmqpResourceNames.stripLineBreaks(declare.exchange());
        VhostView vhost = channel.connection().vhost();
        if (declare.passive()) {
            AmqpResourceNames.checkNotDefaultExchange(name);
            AmqpResourceNames.requireExchange(vhost, name);
            sendOk(declare.noWait(), MethodId.EXCHANGE_DECLARE_OK);
            return;
        }
        AmqpResourceNames.checkNotDefaultExchange(name);
        ClientPermissions<AmqpException> permissions = channel.connection().permissions();
        permissions.checkExchange(Operation.CONFIGURE, name);
        if (declare.arguments().get("alternate-exchange") instanceof String alternate) {
            permissions.checkExchange(Operation.READ, name);
            permissions.checkExchange(Operation.WRITE, alternate);
        }
        if (vhost.exchange(name) == null) {
            AmqpResourceNames.checkNotReserved("exchange", name);
        }
        channel.changeTopology(
                MethodId.EXCHANGE_DECLARE,
                new TopologyChange.DeclareExchange(
                        vhost.name(),
                        name,
                        declare.type(),
                        declare.durable(),
                        declare.autoDelete(),
                        declare.internal(),
                        declare.arguments()),
                done -> sendOk(declare.noWait(), MethodId.EXCHANGE_DECLARE_OK));
    }

    void delete(AmqpMethod.ExchangeDelete delete) throws AmqpException {
        String name = AmqpResourceNames.stripLineBreaks(delete.exchange());
        AmqpResourceNames.checkNotDefaultExchange(name);
        VhostView vhost = channel.connection().vhost();
        AmqpResourceNames.checkNotSystemExchange(vhost, name);
        channel.connection().permissions().checkExchange(Operation.CONFIGURE, name);
        if (vhost.exchange(name) == null) {
            sendOk(delete.noWait(), MethodId.EXCHANGE_DELETE_OK);
            return;
        }
        channel.changeTopology(
                MethodId.EXCHANGE_DELETE,
                new TopologyChange.DeleteExchange(vhost.name(), name, delete.ifUnused()),
                done -> sendOk(delete.noWait(), MethodId.EXCHANGE_DELETE_OK));
    }

    void bind(AmqpMethod.ExchangeBind bind) throws AmqpException {
        String vhost = checkBinding(bind.destination(), bind.source(), bind.routingKey());
        channel.changeTopology(
                MethodId.EXCHANGE_BIND,
                new TopologyChange.Bind(
                        vhost,
                        bind.source(),
                        bind.destination(),
                        true,
                        bind.routingKey(),
                        bind.arguments()),
                done -> sendOk(bind.noWait(), MethodId.EXCHANGE_BIND_OK));
    }

    /// Succeeds even if the binding or an exchange does not exist, like `queue.unbind`.
    void unbind(AmqpMethod.ExchangeUnbind unbind) throws AmqpException {
        VhostView vhost = channel.connection().vhost();
        ExchangeView source = vhost.exchange(unbind.source());
        ClientPermissions<AmqpException> permissions =
                checkBindPermissions(unbind.destination(), unbind.source());
        if (source != null && vhost.exchange(unbind.destination()) != null) {
            permissions.checkTopic(Operation.READ, source, unbind.routingKey());
        }
        channel.changeTopology(
                MethodId.EXCHANGE_UNBIND,
                new TopologyChange.Unbind(
                        vhost.name(),
                        unbind.source(),
                        unbind.destination(),
                        true,
                        unbind.routingKey(),
                        unbind.arguments()),
                done -> sendOk(unbind.noWait(), MethodId.EXCHANGE_UNBIND_OK));
    }

    /// @return the name of the virtual host
    private String checkBinding(String destination, String source, String routingKey)
            throws AmqpException {
        ClientPermissions<AmqpException> permissions = checkBindPermissions(destination, source);
        VhostView vhost = channel.connection().vhost();
        ExchangeView exchange = AmqpResourceNames.requireExchange(vhost, source);
        AmqpResourceNames.requireExchange(vhost, destination);
        permissions.checkTopic(Operation.READ, exchange, routingKey);
        return vhost.name();
    }

    private ClientPermissions<AmqpException> checkBindPermissions(String destination, String source)
            throws AmqpException {
        AmqpResourceNames.checkNotDefaultExchange(destination);
        AmqpResourceNames.checkNotDefaultExchange(source);
        ClientPermissions<AmqpException> permissions = channel.connection().permissions();
        permissions.checkExchange(Operation.WRITE, destination);
        permissions.checkExchange(Operation.READ, source);
        return permissions;
    }

    private void sendOk(boolean noWait, int id) {
        if (!noWait) {
            channel.out().emptyMethod(channel.number(), id);
        }
    }
}
