package io.mainstay.head.amqp10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Check;
import io.mainstay.head.amqp10.message.JmsNodeType;
import io.mainstay.head.amqp10.message.MessageExporter;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.Capabilities;
import io.mainstay.head.amqp10.wire.StreamOffsetDecoder;
import io.mainstay.head.amqp10.wire.TransferPayload;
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
import io.mainstay.messaging.client.ConsumerArguments;
import io.mainstay.messaging.jms.JmsClient;
import io.mainstay.messaging.jms.JmsSubscription;
import io.mainstay.messaging.message.FieldTable;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Delivers the messages of a queue, a stream or a topic subscription. The link's credit is passed to the queue's leader, so no message waits for credit at this node.
final class ConsumerLink extends SendingLink implements ClientConsumer.Listener {

    private static final Symbol COPY = Symbol.valueOf("copy");
    private static final Symbol PRIORITY = Symbol.valueOf("rabbitmq:priority");
    private static final Symbol TRANSACTION_ID = Symbol.valueOf("txn-id");
    private static final ConsumerArguments<ClientException> ARGUMENTS =
            new ConsumerArguments<>(ClientException::new);

    /// Keeps the consumer tag, which is the start of the link's name, within 255 bytes.
    private static final int MAX_TAG_CHARS = 85;

    private final String tag;
    private final long maxMessageBytes;
    private boolean presettled;
    private boolean isJms;
    private Settlement rejection = Settlement.REJECT;

    /// Set for a topic.
    private @Nullable JmsSubscription subscription;

    private @Nullable QueueView queue;
    private @Nullable ClientConsumer consumer;
    private boolean hasSentUnsettled;
    private boolean echoPending;

    /// Identifies the latest flow, which supersedes the drain of an earlier one.
    private long flowCount;

    ConsumerLink(Amqp10Session session, Attach request) {
        super(session, request);
        this.tag =
                request.getName().substring(0, Math.min(request.getName().length(), MAX_TAG_CHARS));
        UnsignedLong maxBytes = request.getMaxMessageSize();
        this.maxMessageBytes =
                maxBytes == null || maxBytes.longValue() <= 0
                        ? Long.MAX_VALUE
                        : maxBytes.longValue();
        this.presettled = request.getSenderSettleMode() == SenderSettleMode.SETTLED;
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
        SourceFilters filters = SourceFilters.of(source);
        CompletableFuture<QueueView> found =
                switch (NodeAddress.parse(
                        Objects.requireNonNullElse(source.getAddress(), ""), type)) {
                    case NodeAddress.Exchange _ ->
                            throw Amqp10Exception.invalidField(
                                    "A source cannot be an exchange: bind a queue, and use /queues/QUEUE");
                    case NodeAddress.Queue(String name) -> {
                        connection.client().permissions().checkQueue(Operation.READ, name);
                        yield connection.client().topology().queue(name);
                    }
                    case NodeAddress.Jms(JmsDestination destination) -> {
                        JmsSubscription wanted = toSubscription(request, destination, filters);
                        subscription = destination.isTopic() ? wanted : null;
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

    private void acceptSource(Source source) {
        source.setDynamicNodeProperties(null)
                .setDefaultOutcome(new Modified(true, false))
                .setOutcomes(
                        Accepted.DESCRIPTOR_SYMBOL,
                        Rejected.DESCRIPTOR_SYMBOL,
                        Released.DESCRIPTOR_SYMBOL,
                        Modified.DESCRIPTOR_SYMBOL);
        accept(
                attach ->
                        attach.setSource(source)
                                .setSenderSettleMode(
                                        presettled
                                                ? SenderSettleMode.SETTLED
                                                : SenderSettleMode.UNSETTLED));
    }

    private boolean isStream() {
        return queue != null && queue.type() == QueueView.Type.STREAM;
    }

    @Override
    void onFlow(Flow flow) throws ClientException {
        if (flow.getProperties() != null && flow.getProperties().get(TRANSACTION_ID) != null) {
            throw new ClientException(
                    Kind.UNSUPPORTED,
                    "Transactional acquisition (txn-id in a flow) is not supported");
        }
        if (consumer == null) {
            await(
                    connection
                            .jms()
                            .subscribe(Check.present(subscription, "the link has no source")),
                    resolved -> consume(resolved, "", false, FieldTable.EMPTY, () -> onFlow(flow)));
            return;
        }
        updateCredit(flow);
        long current = ++flowCount;
        boolean drain = flow.getDrain();
        echoPending |= flow.getEcho();
        // A client that stops the link takes the echo to mean that no delivery follows.
        if (drain || (echoPending && credit() == 0)) {
            consumer.handle()
                    .setCredit(
                            credit(),
                            () -> {
                                if (current == flowCount) {
                                    respondToFlow(drain);
                                }
                            });
        } else {
            consumer.handle().setCredit(credit(), null);
            if (echoPending) {
                respondToFlow(false);
            }
        }
    }

    private void respondToFlow(boolean drained) {
        echoPending = false;
        sendFlow(drained);
    }

    @Override
    public void onDelivery(ClientConsumer from, long deliveryTag, Delivery delivery) {
        if (!isAttached() && !presettled) {
            from.settle(deliveryTag, false, isStream() ? Settlement.ACK : Settlement.RELEASE);
            return;
        }
        TransferPayload payload;
        try {
            payload = MessageExporter.encode(delivery, isStream(), isJms);
        } catch (RuntimeException bug) {
            // The queue session would skip the rest of its batch.
            fail(ClientException.of(bug));
            return;
        }
        if (payload.remaining() > maxMessageBytes) {
            fail(
                    new Amqp10Exception(
                            LinkError.MESSAGE_SIZE_EXCEEDED,
                            "Message of %d bytes exceeds the receiver's max-message-size of %d"
                                    .formatted(payload.remaining(), maxMessageBytes)));
            return;
        }
        hasSentUnsettled |= !presettled;
        send(deliveryTag, presettled, payload);
        if (presettled && isStream()) {
            from.settle(deliveryTag, false, Settlement.ACK);
        }
    }

    @Override
    public boolean isPaused() {
        return session.window.isStalled();
    }

    @Override
    public void onEnded(ClientConsumer from, ClientException reason) {
        fail(
                reason.kind() == Kind.NOT_FOUND
                        ? new Amqp10Exception(AmqpError.RESOURCE_DELETED, reason.getMessage())
                        : reason);
    }

    ClientConsumer consumer() {
        return Check.present(consumer, "the link has no consumer");
    }

    /// Lets a JMS consumer's next rejections reach `ActiveMQ.DLQ`, whichever protocol created the queue.
    CompletableFuture<Void> prepareReject() {
        return isJms
                ? connection
                        .jms()
                        .prepareReject(consumer().queue())
                        .thenAccept(prepared -> rejection = prepared)
                : completedFuture(null);
    }

    void settle(long deliveryTag, @Nullable Object outcome) {
        consumer().settle(deliveryTag, false, toSettlement(outcome));
    }

    /// A JMS client releases only messages that the application has not seen. RabbitMQ's clients release a message to retry it, which must count towards the delivery limit.
    Settlement toSettlement(@Nullable Object outcome) {
        if (isStream()) {
            return Settlement.ACK;
        }
        return switch (outcome) {
            case Accepted _ -> Settlement.ACK;
            case Rejected _ -> rejection;
            case Modified modified when modified.isUndeliverableHere() -> rejection;
            case Modified modified when !modified.isDeliveryFailed() -> Settlement.RETURN;
            case Released _ -> isJms ? Settlement.RELEASE : Settlement.RETURN;
            case null, default -> Settlement.REQUEUE;
        };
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
        session.window.discard(this);
        if (hasSentUnsettled) {
            session.unsettled.discard(this);
        }
        if (consumer == null) {
            return completedFuture(null);
        }
        if (isJms && ending != Ending.FAILED) {
            // The client has settled all that the application saw; the rest was only prefetched.
            consumer.settle(0, true, toSettlement(Released.getInstance()));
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
