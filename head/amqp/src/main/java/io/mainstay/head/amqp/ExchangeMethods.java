package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.VhostView;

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
            channel.connection().authorizer().checkNotDefaultExchange(name);
            channel.connection().client().requireExchange(vhost, name);
            sendOk(declare.noWait(), MethodId.EXCHANGE_DECLARE_OK);
            return;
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
        VhostView vhost = channel.connection().vhost();
        TopologyChange change =
                new TopologyChange.DeleteExchange(vhost.name(), name, delete.ifUnused());
        if (vhost.exchange(name) == null) {
            channel.connection().authorizer().authorize(change);
            sendOk(delete.noWait(), MethodId.EXCHANGE_DELETE_OK);
            return;
        }
        channel.changeTopology(
                MethodId.EXCHANGE_DELETE,
                change,
                done -> sendOk(delete.noWait(), MethodId.EXCHANGE_DELETE_OK));
    }

    void bind(AmqpMethod.ExchangeBind bind) throws AmqpException {
        String vhost = channel.connection().peer().vhost();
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

    private void sendOk(boolean noWait, int id) {
        if (!noWait) {
            channel.out().emptyMethod(channel.number(), id);
        }
    }
}
