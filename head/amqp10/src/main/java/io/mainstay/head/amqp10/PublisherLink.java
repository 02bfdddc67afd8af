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
import io.mainstay.messaging.client.ClientTransaction;
import io.mainstay.messaging.client.DirectReplyRouter;
import io.mainstay.messaging.jms.DestinationSyntax;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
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
            target =
                    NodeAddress.parseTerminus(
                            NodeAddress.preferExisting(
                                    wanted.getAddress(), type, connection.jms()::isExistingQueue),
                            type);
            await(prepare(target), _ -> acceptTarget(actual, null));
        }
    }

    private boolean isComposite(JmsDestination destination) {
        return DestinationSyntax.isComposite(destination)
                && !connection.jms().isExistingQueue(destination);
    }

    private List<JmsDestination> partsOf(JmsDestination destination) throws ClientException {
        List<JmsDestination> parts = DestinationSyntax.split(destination);
        for (JmsDestination part : parts) {
            if (DestinationSyntax.isQueuePattern(part) && !connection.jms().isExistingQueue(part)) {
                throw Amqp10Exception.invalidField(
                        "Cannot send to the queue wildcard '%s'".formatted(part.name()));
            }
        }
        return parts;
    }

    private NodeAddress addressOf(MessageSections message) throws ClientException {
        if (target instanceof NodeAddress.DeprecatedRoute route && route.key() == null) {
            return new NodeAddress.Exchange(
                    route.exchange(),
                    Objects.requireNonNullElse(message.properties().getSubject(), ""));
        }
        return target == null ? message.to(connection.jms()::isExistingQueue) : target;
    }

    private boolean isReady(NodeAddress address) throws ClientException {
        return switch (address) {
            case NodeAddress.Queue(String name) ->
                    connection.client().vhost().queue(name) != null
                            || DirectReplyRouter.isReplyKey(name);
            case NodeAddress.Exchange _, NodeAddress.DeprecatedRoute _ ->
                    connection.client().vhost().exchange(address.exchange()) != null;
            case NodeAddress.Jms(JmsDestination destination) ->
                    isComposite(destination)
                            ? partsOf(destination).stream().allMatch(connection.jms()::isReady)
                            : connection.jms().isReady(destination);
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
            case NodeAddress.Exchange _, NodeAddress.DeprecatedRoute _ ->
                    connection.client().topology().exchange(address.exchange());
            case NodeAddress.Jms(JmsDestination destination) ->
                    connection.jms().prepareAll(partsOf(destination));
        };
    }

    @Override
    void onMessage(Incoming delivery, MessageSections message) throws ClientException {
        NodeAddress address = addressOf(message);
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
        boolean isQueue = address instanceof NodeAddress.Queue;
        boolean isUnroutable = isQueue || (target != null && !(address instanceof NodeAddress.Jms));
        if (isAbsent && isUnroutable && delivery.transaction() == null) {
            settle(delivery, Released.getInstance());
        } else {
            reject(delivery, error);
        }
        if (isAbsent && target != null) {
            fail(
                    isQueue
                            ? new Amqp10Exception(AmqpError.RESOURCE_DELETED, error.getMessage())
                            : error);
        }
    }

    private void publish(Incoming delivery, MessageSections sections, NodeAddress address)
            throws ClientException {
        long nowMs = connection.listener().clock().wallMs();
        boolean delayed = MessageImporter.delayMs(sections, nowMs) > 0;
        Request submission;
        if (address instanceof NodeAddress.Jms(JmsDestination destination)
                && isComposite(destination)) {
            submission = () -> submitCopies(delivery, sections, partsOf(destination), nowMs);
        } else {
            submission =
                    () ->
                            submit(
                                    delivery,
                                    toStored(sections, address, nowMs),
                                    isTopic(address),
                                    delayed);
        }
        if (delayed) {
            connection.await(
                    connection.client().topology().enableScheduling(),
                    _ -> handle(delivery, submission),
                    error -> reject(delivery, error));
        } else {
            submission.run();
        }
    }

    private static boolean isTopic(NodeAddress address) {
        return address instanceof NodeAddress.Jms(JmsDestination destination)
                && destination.isTopic();
    }

    private ComposedMessage toStored(MessageSections sections, NodeAddress address, long nowMs)
            throws ClientException {
        return MessageImporter.toStored(
                sections, address, isTopic(address) ? connection.jms().origin() : null, nowMs);
    }

    /// Stores a message in all parts of a composite destination, or in none.
    private void submitCopies(
            Incoming delivery, MessageSections sections, List<JmsDestination> parts, long nowMs)
            throws ClientException {
        boolean delayed = MessageImporter.delayMs(sections, nowMs) > 0;
        if (delivery.transaction() instanceof TransactionalState state) {
            for (JmsDestination part : parts) {
                connection
                        .transactions
                        .require(state.getTxnId())
                        .publish(toStored(sections, new NodeAddress.Jms(part), nowMs), delayed);
            }
            settle(delivery, Accepted.getInstance());
            return;
        }
        ClientTransaction copies = connection.client().begin();
        try {
            for (JmsDestination part : parts) {
                ComposedMessage copy = toStored(sections, new NodeAddress.Jms(part), nowMs);
                if (delayed) {
                    copies.schedule(copy);
                } else {
                    copies.publish(copy);
                }
            }
        } catch (ClientException refused) {
            copies.rollback();
            throw refused;
        }
        connection.await(
                copies.commit(),
                _ -> settle(delivery, Accepted.getInstance()),
                error -> reject(delivery, error));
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
