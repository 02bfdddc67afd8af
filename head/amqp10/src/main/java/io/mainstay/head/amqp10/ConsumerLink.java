package io.mainstay.head.amqp10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Check;
import io.mainstay.head.amqp10.message.JmsNodeType;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.message.StreamFilter;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.Capabilities;
import io.mainstay.head.amqp10.wire.StreamOffsetDecoder;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTopology;
import io.mainstay.messaging.client.ConsumerArguments;
import io.mainstay.messaging.jms.DestinationSyntax;
import io.mainstay.messaging.jms.JmsClient;
import io.mainstay.messaging.jms.JmsConsumer;
import io.mainstay.messaging.jms.JmsSubscription;
import io.mainstay.messaging.message.FieldTable;

import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Delivers the messages of a queue, a stream or a topic subscription.
final class ConsumerLink extends QueueSourceLink implements ClientConsumer.Listener {

    private static final ConsumerArguments<ClientException> ARGUMENTS =
            new ConsumerArguments<>(ClientException::new);

    /// Set for a topic.
    private @Nullable JmsSubscription subscription;

    private @Nullable QueueView queue;
    private @Nullable ClientConsumer consumer;
    private @Nullable StreamFilter streamFilter;

    ConsumerLink(Amqp10Session session, Attach request) {
        super(session, request);
    }

    @Override
    void onAttach(Attach request) throws ClientException {
        Source source = request.getSource();
        if (source == null) {
            findSubscription(request);
            return;
        }
        JmsNodeType type = JmsNodeType.ofCapabilities(source.getCapabilities());
        isJms = type != null;
        if (source.isDynamic()) {
            createDynamicNode(
                    type,
                    source.getDynamicNodeProperties(),
                    address -> resolve(request, source.setAddress(address), type));
        } else {
            resolve(request, source, type);
        }
    }

    /// Qpid JMS appends a bar and a suffix to tell the links of one subscription apart.
    private static String subscriptionName(Attach request) throws ClientException {
        return NodeAddress.checkLength(request.getName().split("\\|", 2)[0]);
    }

    /// Attaches to a durable subscription by its name, usually to delete it. The consumer starts with the first flow.
    private void findSubscription(Attach request) throws ClientException {
        String name = subscriptionName(request);
        isJms = true;
        await(
                connection
                        .jms()
                        .findDurable(
                                name,
                                Capabilities.contains(
                                        request.getDesiredCapabilities(), Capabilities.GLOBAL)),
                found -> {
                    subscription =
                            found.orElseThrow(
                                    () ->
                                            new ClientException(
                                                    Kind.NOT_FOUND,
                                                    "No durable subscription '%s'"
                                                            .formatted(name)));
                    acceptSource(
                            new Source()
                                    .setAddress(subscription.destination().name())
                                    .setCapabilities(JmsNodeType.TOPIC.capability())
                                    .setDurable(TerminusDurability.CONFIGURATION)
                                    .setExpiryPolicy(TerminusExpiryPolicy.NEVER));
                });
    }

    private void resolve(Attach request, Source source, @Nullable JmsNodeType type)
            throws ClientException {
        SourceFilters filters = SourceFilters.of(source, connection.listener().clock()::wallMs);
        CompletableFuture<QueueView> found =
                switch (NodeAddress.parseTerminus(
                        NodeAddress.preferExisting(
                                Objects.requireNonNullElse(source.getAddress(), ""),
                                type,
                                connection.jms()::isExistingQueue),
                        type)) {
                    case NodeAddress.Exchange _ ->
                            throw Amqp10Exception.invalidField(
                                    "A source cannot be an exchange: bind a queue, and use /queues/QUEUE");
                    case NodeAddress.DeprecatedRoute route -> bindPrivateQueue(route);
                    case NodeAddress.Queue(String name) -> {
                        connection.client().permissions().checkQueue(Operation.READ, name);
                        yield connection.client().topology().queue(name);
                    }
                    case NodeAddress.Jms(JmsDestination destination) -> {
                        JmsSubscription wanted = toSubscription(request, destination, filters);
                        subscription = destination.isTopic() ? wanted : null;
                        if (destination.isTopic() && DestinationSyntax.isComposite(destination)) {
                            yield resumeComposite(request, wanted);
                        }
                        yield destination.isTopic()
                                        && wanted.durable()
                                        && !destination.name().equals(source.getAddress())
                                ? subscribePrefixed(request, wanted, filters)
                                : connection.jms().subscribe(wanted);
                    }
                };
        await(
                found,
                resolved -> {
                    queue = resolved;
                    if (!filters.stream().isEmpty()) {
                        if (!isStream()) {
                            throw new ClientException(
                                    Kind.UNSUPPORTED,
                                    "Filter values and filter expressions need a stream");
                        }
                        streamFilter = filters.stream();
                    }
                    boolean isQueue = subscription == null;
                    boolean browsing =
                            isQueue && !isStream() && COPY.equals(source.getDistributionMode());
                    presettled |= browsing;
                    consume(
                            resolved,
                            isQueue ? filters.selector() : "",
                            browsing,
                            toArguments(request, filters),
                            () -> acceptSource(source));
                });
    }

    private CompletableFuture<QueueView> bindPrivateQueue(NodeAddress.DeprecatedRoute route)
            throws ClientException {
        if (route.key() == null) {
            throw Amqp10Exception.invalidField(
                    "A source at an exchange needs a binding key: use /exchange/EXCHANGE/KEY");
        }
        ClientTopology topology = connection.client().topology();
        return DynamicNode.create(connection, null, null)
                .thenCompose(
                        node -> {
                            deleteWithLink(node);
                            return topology.bind(
                                            node.queue(),
                                            route.exchange(),
                                            route.routingKey(),
                                            FieldTable.EMPTY)
                                    .thenCompose(_ -> topology.queue(node.queue()));
                        });
    }

    /// Version 0.3 took a list of topics for one name. Its durable subscriptions can still be drained.
    private CompletableFuture<QueueView> resumeComposite(Attach request, JmsSubscription wanted)
            throws ClientException {
        return connection
                .jms()
                .findDurable(subscriptionName(request), wanted.global())
                .thenCompose(
                        found ->
                                found.equals(Optional.of(wanted))
                                        ? connection.jms().subscribe(wanted)
                                        : CompletableFuture.failedFuture(
                                                JmsConsumer.namedCompositeError(wanted)));
    }

    /// Subscribes durably to `topic://NAME`. Version 0.3 took the prefix for a part of the name. Such
    /// a subscription gets a second binding, because a new definition would delete its messages.
    private CompletableFuture<QueueView> subscribePrefixed(
            Attach request, JmsSubscription wanted, SourceFilters filters) throws ClientException {
        JmsDestination literal = JmsNodeType.TOPIC.destination(request.getSource().getAddress());
        JmsSubscription old = toSubscription(request, literal, filters);
        JmsClient jms = connection.jms();
        return jms.findDurable(subscriptionName(request), wanted.global())
                .thenCompose(
                        found ->
                                found.isPresent() && found.get().destination().equals(literal)
                                        ? jms.subscribe(old).thenCompose(this::bindWithoutPrefix)
                                        : jms.subscribe(wanted));
    }

    private CompletableFuture<QueueView> bindWithoutPrefix(QueueView durable) {
        try {
            for (BindingView binding :
                    connection.client().vhost().bindingsTo(durable.name(), false)) {
                if (binding.routingKey().startsWith(NodeAddress.TOPIC_PREFIX)) {
                    String key = binding.routingKey().substring(NodeAddress.TOPIC_PREFIX.length());
                    return connection
                            .client()
                            .topology()
                            .bind(
                                    durable.name(),
                                    binding.source(),
                                    key.equals(">") ? "#" : key,
                                    binding.arguments())
                            .thenApply(_ -> durable);
                }
            }
            return completedFuture(durable);
        } catch (ClientException vhostDeleted) {
            return CompletableFuture.failedFuture(vhostDeleted);
        }
    }

    private static JmsSubscription toSubscription(
            Attach request, JmsDestination destination, SourceFilters filters)
            throws ClientException {
        Source source = request.getSource();
        boolean durable = source.getDurable() != TerminusDurability.NONE;
        boolean shared = Capabilities.contains(source.getCapabilities(), Capabilities.SHARED);
        return new JmsSubscription(
                destination,
                durable || shared ? subscriptionName(request) : null,
                durable,
                shared,
                Capabilities.contains(source.getCapabilities(), Capabilities.GLOBAL),
                filters.selector(),
                filters.noLocal());
    }

    /// Returns the consumer arguments of AMQP 0-9-1 that the request stands for.
    private FieldTable toArguments(Attach request, SourceFilters filters) throws ClientException {
        FieldTable arguments = FieldTable.EMPTY;
        if (filters.streamOffset() instanceof Object offset) {
            if (!isStream()) {
                throw Amqp10Exception.invalidField(
                        "The filter %s needs a stream".formatted(StreamOffsetDecoder.DESCRIPTOR));
            }
            arguments = arguments.with("x-stream-offset", offset);
        }
        if (request.getProperties() != null
                && request.getProperties().get(PRIORITY) instanceof Object priority) {
            if (!(priority instanceof Number number) || isStream()) {
                throw Amqp10Exception.invalidField(
                        "%s must be a number, and does not apply to streams".formatted(PRIORITY));
            }
            arguments = arguments.with("x-priority", number.longValue());
        }
        return arguments;
    }

    private void consume(
            QueueView from, String selector, boolean browsing, FieldTable arguments, Request then)
            throws ClientException {
        boolean exclusive = subscription != null && !subscription.shared();
        ConsumerSpec spec =
                new ConsumerSpec(
                                tag,
                                presettled && !isStream(),
                                exclusive,
                                0,
                                ARGUMENTS.priority(from, arguments),
                                null,
                                ARGUMENTS.offset(
                                        from, arguments, connection.listener().clock().wallMs()))
                        .withOptions(new ConsumerOptions(true, selector, isJms, browsing));
        await(
                connection.client().consume(from, spec, arguments, this),
                subscribed -> {
                    consumer = subscribed;
                    then.run();
                });
    }

    @Override
    boolean isStream() {
        return queue != null && queue.type() == QueueView.Type.STREAM;
    }

    @Override
    void onFlow(Flow flow) throws ClientException {

        if (consumer == null) {
            await(
                    connection
                            .jms()
                            .subscribe(Check.present(subscription, "the link has no source")),
                    resolved -> consume(resolved, "", false, FieldTable.EMPTY, () -> onFlow(flow)));
            return;
        }
        super.onFlow(flow);
    }

    @Override
    void setQueueCredit(long count, @Nullable Runnable onDrained) {
        Check.present(consumer, "the link has no consumer").handle().setCredit(count, onDrained);
    }

    @Override
    public void onDelivery(ClientConsumer from, long deliveryTag, Delivery delivery) {
        if (streamFilter != null && !streamFilter.matches(delivery.message(), isJms)) {
            from.settle(deliveryTag, false, Settlement.ACK);
            refundCredit();
        } else if (deliver(from, deliveryTag, delivery) && presettled && isStream()) {
            from.settle(deliveryTag, false, Settlement.ACK);
        }
    }

    @Override
    public boolean isPaused() {
        return session.window.isStalled();
    }

    @Override
    public void onEnded(ClientConsumer from, ClientException reason) {
        onSourceEnded(reason);
    }

    @Override
    CompletableFuture<Void> release(Ending ending) {
        CompletableFuture<Void> cancelled =
                consumer == null || ending == Ending.FAILED
                        ? completedFuture(null)
                        : consumer.cancel();
        return cancelled
                .thenCompose(_ -> closeConsumer(ending))
                .thenCompose(_ -> releaseSubscription(ending));
    }

    private CompletableFuture<Void> closeConsumer(Ending ending) {
        discardDeliveries();
        if (consumer == null) {
            return completedFuture(null);
        }
        if (isJms && ending != Ending.FAILED) {
            // The client has settled all that the application saw; the rest was only prefetched.
            consumer.settle(0, true, toSettlement(consumer, Released.getInstance()));
        }
        return consumer.close();
    }

    private CompletableFuture<Void> releaseSubscription(Ending ending) {
        if (subscription != null
                && subscription.durable()
                && ending == Ending.CLOSED
                && subscription.name() instanceof String name) {
            return connection.jms().unsubscribe(name, subscription.global());
        }
        return subscription == null || queue == null
                ? completedFuture(null)
                : connection.jms().release(subscription, queue);
    }
}
