package io.mainstay.head.amqp10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.head.amqp10.message.JmsNodeType;
import io.mainstay.head.amqp10.message.MessageImporter;
import io.mainstay.head.amqp10.message.MessageSections;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientPublisher;
import io.mainstay.messaging.client.DirectReplyRouter;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Publishes a client's messages to the link's target, or to the address in each message.
final class PublisherLink extends ReceivingLink {

    /// `null` if each message has its own address.
    private @Nullable NodeAddress target;

    PublisherLink(Amqp10Session session, Attach request) {
        super(session, request, session.connection.maxMessageBytes());
    }

    @Override
    boolean isBlocked() {
        return connection.isAlarmRaised();
    }

    @Override
    void onAttach(Attach request) throws ClientException {
        if (!(request.<Terminus>getTarget() instanceof Target wanted)) {
            throw Amqp10Exception.invalidField("A sending link needs a target");
        }
        JmsNodeType type = JmsNodeType.ofCapabilities(wanted.getCapabilities());
        Target actual = new Target().setAddress(wanted.getAddress()).setDynamic(wanted.isDynamic());
        if (type != null) {
            actual.setCapabilities(type.capability());
        }
        if (wanted.isDynamic()) {
            createDynamicNode(
                    type,
                    wanted.getDynamicNodeProperties(),
                    address -> {
                        target = NodeAddress.parse(address, type);
                        acceptTarget(actual.setAddress(address), null);
                    });
        } else if (wanted.getAddress() == null || wanted.getAddress().isEmpty()) {
            acceptTarget(actual, null);
        } else {
            target = NodeAddress.parse(wanted.getAddress(), type);
            await(prepare(target), _ -> acceptTarget(actual, null));
        }
    }

    private boolean isReady(NodeAddress address) throws ClientException {
        return switch (address) {
            case NodeAddress.Queue(String name) ->
                    connection.client().vhost().queue(name) != null
                            || DirectReplyRouter.isReplyKey(name);
            case NodeAddress.Exchange(String name, String _) ->
                    connection.client().vhost().exchange(name) != null;
            case NodeAddress.Jms(JmsDestination destination) ->
                    connection.jms().isReady(destination);
        };
    }

    /// Waits for a destination that this node may not know yet, or creates a JMS queue.
    private CompletableFuture<?> prepare(NodeAddress address) throws ClientException {
        connection.client().permissions().checkExchange(Operation.WRITE, address.exchange());
        if (isReady(address)) {
            return completedFuture(null);
        }
        return switch (address) {
            case NodeAddress.Queue(String name) -> connection.client().topology().queue(name);
            case NodeAddress.Exchange(String name, String _) ->
                    connection.client().topology().exchange(name);
            case NodeAddress.Jms(JmsDestination destination) ->
                    connection.jms().prepare(destination);
        };
    }

    @Override
    void onMessage(Incoming delivery, MessageSections message) throws ClientException {
        NodeAddress address = target == null ? message.to() : target;
        if (isReady(address)) {
            publish(delivery, message, address);
        } else {
            connection.await(
                    prepare(address),
                    _ -> handle(delivery, () -> publish(delivery, message, address)),
                    error -> onMissing(delivery, address, error));
        }
    }

    private void onMissing(Incoming delivery, NodeAddress address, ClientException error) {
        boolean isAbsent = error.kind() == Kind.NOT_FOUND;
        if (isAbsent && address instanceof NodeAddress.Queue && delivery.transaction() == null) {
            settle(delivery, Released.getInstance());
        } else {
            reject(delivery, error);
        }
        if (isAbsent && target != null) {
            fail(error);
        }
    }

    private void publish(Incoming delivery, MessageSections sections, NodeAddress address)
            throws ClientException {
        long nowMs = connection.listener().clock().wallMs();
        boolean isTopic =
                address instanceof NodeAddress.Jms(JmsDestination destination)
                        && destination.isTopic();
        ComposedMessage message =
                MessageImporter.toStored(
                        sections, address, isTopic ? connection.jms().origin() : null, nowMs);
        if (MessageImporter.delayMs(sections, nowMs) == 0) {
            submit(delivery, message, isTopic, false);
        } else {
            connection.await(
                    connection.client().topology().enableScheduling(),
                    _ -> handle(delivery, () -> submit(delivery, message, isTopic, true)),
                    error -> reject(delivery, error));
        }
    }

    private void submit(
            Incoming delivery, ComposedMessage message, boolean isTopic, boolean delayed)
            throws ClientException {
        Consumer<ClientPublisher.Result> done =
                delivery.settled() ? null : result -> onResult(delivery, isTopic, result);
        if (delivery.transaction() instanceof TransactionalState state) {
            boolean routed =
                    connection.transactions.require(state.getTxnId()).publish(message, delayed);
            onResult(
                    delivery,
                    isTopic,
                    routed ? ClientPublisher.Result.CONFIRMED : ClientPublisher.Result.UNROUTABLE);
        } else if (delayed) {
            connection.client().publisher().schedule(message, done);
        } else {
            connection.client().publisher().publish(message, done);
        }
    }

    private void onResult(Incoming delivery, boolean isTopic, ClientPublisher.Result result) {
        switch (result) {
            case CONFIRMED -> settle(delivery, Accepted.getInstance());
            case UNROUTABLE ->
                    settle(delivery, isTopic ? Accepted.getInstance() : Released.getInstance());
            case REJECTED ->
                    reject(
                            delivery,
                            new ClientException(
                                    Kind.LIMIT_REACHED, "A queue is full and rejects publishes"));
            case FAILED ->
                    reject(
                            delivery,
                            new ClientException(
                                    Kind.UNKNOWN,
                                    "The message was not confirmed, and may or may not be stored"));
        }
    }

    /// Pending outcomes precede the `detach`.
    @Override
    CompletableFuture<Void> release(Ending ending) {
        return super.release(ending).thenCompose(_ -> connection.client().whenIdle());
    }
}
