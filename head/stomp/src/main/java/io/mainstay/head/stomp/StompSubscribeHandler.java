package io.mainstay.head.stomp;

import io.mainstay.head.stomp.StompDestination.Kind;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTopology;
import io.mainstay.messaging.client.ClientTransaction;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.jms.DestinationSyntax;
import io.mainstay.messaging.jms.JmsClient;
import io.mainstay.messaging.jms.JmsSubscription;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// Handles SUBSCRIBE, UNSUBSCRIBE, ACK and NACK, and owns a connection's temporary queues. A failed request closes the connection, so nothing is rolled back here.
final class StompSubscribeHandler {
    private static final String QUEUE_NAME = "x-queue-name";
    private static final Pattern TAG = Pattern.compile("\\d{1,18}");
    private static final int MAX_WILDCARD_SUBSCRIPTIONS = 64;

    private final StompConnection connection;
    private final BrokerClient client;
    private final @Nullable String clientId;

    /// By id, or by destination if there is none. A list or a wildcard has a member for each queue or topic.
    private final Map<String, List<StompSubscription>> active = new HashMap<>();

    /// By the key in [#active].
    private final Map<String, QueueWildcardWatcher> watchers = new HashMap<>();

    /// Includes the cancelled subscriptions that have unacked messages.
    private final Map<String, StompSubscription> byMessageIdPrefix = new HashMap<>();

    /// By the name that the client chose.
    private final Map<String, QueueView> tempQueues = new HashMap<>();

    private long created;
    private boolean usesNoLocal;

    StompSubscribeHandler(StompConnection connection, @Nullable String clientId) {
        this.connection = connection;
        this.client = connection.client();
        this.clientId = clientId;
    }

    JmsClient jms() {
        JmsClient jms = new JmsClient(client, "");
        if (clientId != null) {
            jms.useClientId(clientId);
        }
        return jms;
    }

    /// Returns the origin of this connection's messages, or `null` if no subscription can exclude them.
    @Nullable String origin() {
        return clientId == null && usesNoLocal ? client.id() : clientId;
    }

    private static String keyOf(StompFrame frame) throws ClientException {
        return frame.requireId(frame.has("id") || !frame.has("destination") ? "id" : "destination");
    }

    /// Registers a subscription, and returns the list for its members.
    private List<StompSubscription> register(String key) throws ClientException {
        List<StompSubscription> members = new ArrayList<>(1);
        if (active.putIfAbsent(key, members) != null) {
            throw StompErrors.invalid("subscription '%s' already exists".formatted(key));
        }
        connection.head.metrics().subscriptions.increment();
        return members;
    }

    private StompSubscription add(
            List<StompSubscription> members,
            @Nullable String id,
            StompDestination destination,
            SubscribeOptions options)
            throws ClientException {
        if (byMessageIdPrefix.size() >= BrokerClient.MAX_CONSUMERS) {
            throw StompErrors.limitReached(
                    "subscription limit (%s) of the connection is reached"
                            .formatted(BrokerClient.MAX_CONSUMERS));
        }
        created++;
        StompSubscription subscription =
                new StompSubscription(
                        connection, id, created + "@@" + client.id() + "@@", destination, options);
        members.add(subscription);
        byMessageIdPrefix.put(subscription.messageIdPrefix, subscription);
        return subscription;
    }

    CompletableFuture<?> subscribe(StompFrame frame) throws ClientException {
        List<StompDestination> destinations = connection.destinationsOf(frame);
        SubscribeOptions options = SubscribeOptions.of(frame, connection.head.isActiveMq());
        List<String> patterns =
                destinations.stream()
                        .filter(this::isQueueWildcard)
                        .map(StompDestination::key)
                        .toList();
        if ((destinations.size() > 1 || !patterns.isEmpty())
                && (options.browsing()
                        || frame.has(SubscribeOptions.DURABLE_NAME)
                        || frame.has(QUEUE_NAME)
                        || StompQueueSpec.isDurable(frame))) {
            throw StompErrors.unsupported(
                    "a browser, durable or named subscription with a list or a queue wildcard");
        }
        for (StompDestination destination : destinations) {
            checkOptions(frame, destination, options);
        }
        usesNoLocal |= options.noLocal();
        // An explicit subscription replaces the one that a reply-to has created.
        StompDestination first = destinations.getFirst();
        CompletableFuture<?> replaced =
                first.kind() == Kind.TEMP_QUEUE
                        ? cancel(Kind.TEMP_QUEUE.prefix + first.key())
                        : StompConnection.DONE;
        List<StompSubscription> members = register(keyOf(frame));
        List<CompletableFuture<?>> started = new ArrayList<>();
        for (StompDestination destination : destinations) {
            if (!isQueueWildcard(destination)) {
                started.add(
                        start(
                                frame,
                                add(members, frame.header("id"), destination, options),
                                replaced));
            }
        }
        if (!patterns.isEmpty()) {
            started.add(watch(frame, patterns, members, options));
        }
        return StompConnection.allOf(started);
    }

    private boolean isQueueWildcard(StompDestination destination) {
        return connection.head.isActiveMq()
                && destination.kind() == Kind.QUEUE
                && DestinationSyntax.hasWildcard(destination.key());
    }

    private CompletableFuture<?> watch(
            StompFrame frame,
            List<String> patterns,
            List<StompSubscription> members,
            SubscribeOptions options)
            throws ClientException {
        if (watchers.size() >= MAX_WILDCARD_SUBSCRIPTIONS) {
            throw StompErrors.limitReached(
                    "limit (%s) of the connection's subscriptions with queue wildcards is reached"
                            .formatted(MAX_WILDCARD_SUBSCRIPTIONS));
        }
        if (patterns.stream().anyMatch(JmsClient::isVirtualTopicQueue)) {
            throw StompErrors.unsupported("a wildcard in the queue of a virtual topic");
        }
        String id = frame.header("id");
        QueueWildcardWatcher watcher =
                new QueueWildcardWatcher(
                        connection, patterns, queue -> addMatch(members, id, queue, options));
        watchers.put(keyOf(frame), watcher);
        return watcher.start();
    }

    private CompletableFuture<?> addMatch(
            List<StompSubscription> members,
            @Nullable String id,
            QueueView queue,
            SubscribeOptions options)
            throws ClientException {
        StompSubscription member =
                add(members, id, new StompDestination(Kind.QUEUE, "", queue.name(), true), options);
        return member.consumeMatch(
                queue,
                () -> {
                    members.remove(member);
                    var _ = cancelMember(member);
                });
    }

    private void checkOptions(
            StompFrame frame, StompDestination destination, SubscribeOptions options)
            throws ClientException {
        if (destination.isExchange() ? options.browsing() : options.noLocal()) {
            throw StompErrors.invalid(
                    "'browser' applies only to queues, and 'activemq.noLocal' only to topics");
        }
        if (frame.has(SubscribeOptions.DURABLE_NAME)
                && (clientId == null || destination.kind() != Kind.TOPIC)) {
            throw StompErrors.invalid(
                    "header 'activemq.subscriptionName' requires a topic, and 'client-id' on CONNECT");
        }
    }

    private CompletableFuture<?> start(
            StompFrame frame, StompSubscription subscription, CompletableFuture<?> replaced)
            throws ClientException {
        StompDestination destination = subscription.destination;
        String name = destination.key();
        if (destination.isExchange()) {
            return subscribeToExchange(frame, subscription);
        }
        CompletableFuture<QueueView> queue =
                switch (destination.kind()) {
                    case QUEUE ->
                            JmsClient.isVirtualTopicQueue(name)
                                    ? jms().subscribe(
                                                    new JmsSubscription(
                                                            JmsDestination.ofQueue(name),
                                                            null,
                                                            false,
                                                            false,
                                                            false,
                                                            null,
                                                            false))
                                    : StompQueueSpec.resolve(connection, name, frame);
                    case TEMP_QUEUE -> replaced.thenCompose(_ -> tempQueue(name));
                    default -> client.topology().queue(name);
                };
        return queue.thenCompose(found -> subscription.consume(found, false));
    }

    private CompletableFuture<?> subscribeToExchange(
            StompFrame frame, StompSubscription subscription) throws ClientException {
        subscription.checkPermissions();
        StompDestination destination = subscription.destination;
        SubscribeOptions options = subscription.options;
        String key = destination.bindingKey();
        ClientTopology.checkLength("routing key", key);
        StompQueueSpec spec = StompQueueSpec.of(frame, true);
        if (frame.id(SubscribeOptions.DURABLE_NAME) instanceof String name) {
            if (!spec.arguments().isEmpty() || frame.has(QUEUE_NAME)) {
                throw StompErrors.unsupported(
                        "'activemq.subscriptionName' with x-queue-name or queue arguments");
            }
            JmsDestination topic = new JmsDestination(JmsDestination.Kind.TOPIC, destination.key());
            return jms().subscribe(
                            new JmsSubscription(
                                    topic,
                                    name,
                                    true,
                                    false,
                                    false,
                                    options.selector(),
                                    options.noLocal()))
                    .thenCompose(queue -> subscription.consume(queue, true));
        }
        boolean isNamed = spec.durable() || frame.has(QUEUE_NAME);
        if (isNamed && options.filters()) {
            // The bindings of earlier subscribers would still apply.
            throw StompErrors.unsupported(
                    "a selector or noLocal with 'durable' or 'x-queue-name' (use activemq.subscriptionName)");
        }
        if (!isNamed
                && spec.arguments().isEmpty()
                && !options.filters()
                && options.ack() == SubscribeOptions.AckMode.AUTO
                && destination.exchange().equals(TopicFanout.EXCHANGE)) {
            return subscription.joinFanout();
        }
        String name = queueName(frame, destination, spec.durable());
        ClientTopology topology = client.topology();
        return topology.exchange(destination.exchange())
                .thenCompose(
                        _ ->
                                topology.declareQueue(
                                        name,
                                        spec.durable(),
                                        spec.autoDelete(),
                                        spec.exclusive(),
                                        spec.arguments()))
                .thenCompose(
                        queue ->
                                topology.bind(
                                                queue.name(),
                                                destination.exchange(),
                                                key,
                                                bindingArguments(options))
                                        .thenCompose(_ -> subscription.consume(queue, false)));
    }

    private static String queueName(StompFrame frame, StompDestination destination, boolean durable)
            throws ClientException {
        if (frame.has(QUEUE_NAME)) {
            return frame.requireId(QUEUE_NAME);
        }
        return durable
                ? SubscriptionQueueNames.durable(destination.key(), frame.requireId("id"))
                : SubscriptionQueueNames.random();
    }

    private FieldTable bindingArguments(SubscribeOptions options) {
        FieldTable arguments =
                options.noLocal()
                        ? FieldTable.EMPTY.with(MessageSelector.NO_LOCAL_ARGUMENT, jms().origin())
                        : FieldTable.EMPTY;
        return options.selector().isEmpty()
                ? arguments
                : arguments.with(MessageSelector.BINDING_ARGUMENT, options.selector());
    }

    private CompletableFuture<QueueView> tempQueue(String name) {
        if (tempQueues.get(name) instanceof QueueView known) {
            return CompletableFuture.completedFuture(known);
        }
        return client.topology()
                .declareQueue("", false, false, true, FieldTable.EMPTY)
                .thenApply(
                        queue -> {
                            tempQueues.put(name, queue);
                            return queue;
                        });
    }

    /// Returns the queue behind a `/temp-queue/` name. A new one gets a subscription whose id is that name.
    CompletableFuture<QueueView> replyQueue(StompDestination destination) throws ClientException {
        String name = destination.key();
        if (tempQueues.containsKey(name)) {
            return tempQueue(name);
        }
        String id = Kind.TEMP_QUEUE.prefix + name;
        StompSubscription subscription =
                add(register(id), id, destination, SubscribeOptions.DEFAULT);
        return tempQueue(name)
                .thenCompose(queue -> subscription.consume(queue, false).thenApply(_ -> queue));
    }

    CompletableFuture<?> unsubscribe(StompFrame frame) throws ClientException {
        String key = keyOf(frame);
        if (frame.id(SubscribeOptions.DURABLE_NAME) instanceof String name) {
            if (clientId == null) {
                throw StompErrors.invalid(
                        "header 'activemq.subscriptionName' requires 'client-id' on CONNECT");
            }
            return cancel(key).thenCompose(_ -> jms().unsubscribe(name, false));
        }
        List<StompSubscription> members = active.get(key);
        if (members == null) {
            throw new ClientException(
                    ClientErrors.Kind.NOT_FOUND, "no subscription '%s'".formatted(key));
        }
        if (members.size() != 1) {
            return cancel(key);
        }
        StompSubscription subscription = members.getFirst();
        StompDestination destination = subscription.destination;
        boolean isTemporary = destination.kind() == Kind.TEMP_QUEUE;
        if (subscription.consumer() instanceof ClientConsumer consumer
                && (isTemporary
                        || (destination.kind() == Kind.TOPIC && StompQueueSpec.isDurable(frame)))) {
            tempQueues.values().remove(consumer.queue());
            return cancel(key)
                    .thenCompose(
                            _ ->
                                    client.topology()
                                            .deleteQueue(consumer.queue().name(), false, false));
        }
        return cancel(key);
    }

    private CompletableFuture<?> cancel(String key) {
        List<StompSubscription> members = active.remove(key);
        if (members == null) {
            return StompConnection.DONE;
        }
        connection.head.metrics().subscriptions.decrement();
        if (watchers.remove(key) instanceof QueueWildcardWatcher watcher) {
            watcher.stop();
        }
        List<CompletableFuture<?>> cancelled = new ArrayList<>();
        for (StompSubscription member : members) {
            cancelled.add(cancelMember(member));
        }
        return StompConnection.allOf(cancelled);
    }

    private CompletableFuture<?> cancelMember(StompSubscription subscription) {
        return subscription.cancel().thenRun(() -> removeIfFinished(subscription));
    }

    private void removeIfFinished(StompSubscription subscription) {
        if (subscription.isFinished()) {
            byMessageIdPrefix.remove(subscription.messageIdPrefix);
            if (connection.activeMqAcks instanceof ActiveMqAckHandler acks) {
                acks.onClosed(subscription);
            }
            if (subscription.consumer() instanceof ClientConsumer consumer) {
                var _ = consumer.close();
            }
        }
    }

    void settle(StompFrame frame, Settlement settlement, @Nullable ClientTransaction transaction)
            throws ClientException {
        String id =
                frame.requireId(connection.version() == StompVersion.V1_2 ? "id" : "message-id");
        int split = id.lastIndexOf('@') + 1;
        StompSubscription subscription = byMessageIdPrefix.get(id.substring(0, split));
        if (subscription != null
                && subscription.consumer() instanceof ClientConsumer consumer
                && TAG.matcher(id.substring(split)).matches()) {
            long tag = Long.parseLong(id.substring(split));
            boolean multiple =
                    tag > 0 && subscription.options.ack() == SubscribeOptions.AckMode.CUMULATIVE;
            if (subscription.options.browsing()
                    || (transaction == null
                            ? consumer.settle(tag, multiple, settlement)
                            : transaction.settle(consumer, tag, multiple, settlement))) {
                removeIfFinished(subscription);
                return;
            }
        }
        throw StompErrors.invalid("no unacknowledged message has the id '%s'".formatted(id));
    }

    boolean hasBrowser() {
        return byMessageIdPrefix.values().stream().anyMatch(each -> each.options.browsing());
    }

    void checkPermissions() throws ClientException {
        for (List<StompSubscription> members : active.values()) {
            for (StompSubscription member : members) {
                member.checkPermissions();
            }
        }
    }

    void close() {
        connection.head.metrics().subscriptions.add(-active.size());
        watchers.values().forEach(QueueWildcardWatcher::stop);
        watchers.clear();
        active.values().forEach(members -> members.forEach(StompSubscription::cancel));
        active.clear();
    }
}
