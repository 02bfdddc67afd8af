package io.mainstay.head.amqp;

import io.mainstay.common.Check;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.client.ChannelWindow;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientPermissions;
import io.mainstay.messaging.client.ConsumerArguments;
import io.mainstay.messaging.client.DeliveryProperties;
import io.mainstay.messaging.client.DirectReplyRouter;
import io.mainstay.messaging.client.LargeDeliveryWindow;
import io.mainstay.messaging.client.SingleWriterCounter;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Handles `basic.qos`, `basic.consume`, `basic.cancel` and `basic.get` for one channel. Confined
/// to the event loop, except for [#deliveredCount] and [#consumerInfos].
final class AmqpConsumeHandler {

    private static final String GENERATED_TAG_PREFIX = "amq.ctag-";
    private static final ConsumerArguments<AmqpException> ARGUMENTS =
            new ConsumerArguments<>(AmqpErrors.INSTANCE);

    private final AmqpChannel channel;
    private final QueueMethods queues;
    private final AmqpAckHandler ackHandler;
    private final ChannelWindow window;
    private final Map<String, ChannelConsumer> consumers = new LinkedHashMap<>();

    /// Whether one consumer is taking window capacity before the others are notified.
    private boolean windowReserved;

    private final SingleWriterCounter delivered = new SingleWriterCounter();
    private volatile List<ChannelConsumer> snapshot = List.of();
    private volatile int prefetch;
    private @Nullable DirectReplyConsumer replyConsumer;

    AmqpConsumeHandler(AmqpChannel channel, QueueMethods queues, AmqpAckHandler ackHandler) {
        this.channel = channel;
        this.queues = queues;
        this.ackHandler = ackHandler;
        this.window = ackHandler.window;
    }

    void qos(AmqpMethod.BasicQos qos) throws AmqpException {
        if (qos.prefetchSize() != 0) {
            throw new AmqpException(
                    ReplyCode.NOT_IMPLEMENTED,
                    "prefetch_size!=0 (%s)".formatted(qos.prefetchSize()));
        }
        if (!qos.global()) {
            prefetch = qos.prefetchCount();
        } else if (window.limit(qos.prefetchCount())) {
            onWindowOpened();
        }
        channel.out().emptyMethod(channel.number(), MethodId.BASIC_QOS_OK);
    }

    void consume(AmqpMethod.BasicConsume consume) throws AmqpException {
        String tag =
                consume.consumerTag().isEmpty()
                        ? GENERATED_TAG_PREFIX + Secrets.text(16)
                        : consume.consumerTag();
        if (consumers.containsKey(tag)
                || (replyConsumer != null && replyConsumer.tag().equals(tag))) {
            throw new AmqpException(
                    ReplyCode.NOT_ALLOWED, "attempt to reuse consumer tag '%s'".formatted(tag));
        }
        if (consumers.size() >= AmqpLimits.CONSUMERS_PER_CHANNEL) {
            throw new AmqpException(
                    ReplyCode.NOT_ALLOWED,
                    "consumer limit (%s) of the channel is reached"
                            .formatted(AmqpLimits.CONSUMERS_PER_CHANNEL));
        }
        String name = queues.resolveName(consume.queue());
        if (name.equals(DirectReplyRouter.QUEUE)) {
            consumeReplies(consume, tag);
            return;
        }
        channel.connection().permissions().checkQueue(Operation.READ, name);
        QueueView queue = channel.connection().client().requireAccessibleQueue(name);
        channel.connection().permissions().checkTopicStream(queue);
        int priority = ARGUMENTS.priority(queue, consume.arguments());
        ARGUMENTS.checkFailover(queue, consume.arguments());
        ARGUMENTS.checkStream(queue, consume.noAck(), prefetch, consume.arguments());
        channel.connection().client().checkConsumerMemory();
        ChannelWindow.ConsumerShare share = window.newShare();
        ConsumerSpec spec =
                new ConsumerSpec(
                        tag,
                        consume.noAck(),
                        consume.exclusive(),
                        consume.noAck() ? 0 : prefetch,
                        priority,
                        channel.connection()
                                .memory()
                                .limit(consume.noAck() ? window.autoAckWindow() : share),
                        ARGUMENTS.offset(
                                queue,
                                consume.arguments(),
                                channel.connection().shared().listener().clock().wallMs()));
        ChannelConsumer consumer =
                new ChannelConsumer(
                        channel,
                        this,
                        ackHandler,
                        queue,
                        new ChannelConsumer.Options(
                                tag,
                                consume.noAck(),
                                consume.exclusive(),
                                spec.prefetch(),
                                consume.noWait(),
                                consume.arguments()),
                        window,
                        share);
        consumers.put(tag, consumer);
        updateSnapshot();
        channel.pause();
        consumer.handle(channel.connection().session().consume(queue, spec, consumer));
    }

    /// Repeats the permission checks of `basic.consume` for the running consumers.
    void checkPermissions() throws AmqpException {
        ClientPermissions<AmqpException> permissions = channel.connection().permissions();
        for (ChannelConsumer consumer : consumers.values()) {
            permissions.checkQueue(Operation.READ, consumer.queue().name());
            permissions.checkTopicStream(consumer.queue());
        }
    }

    private void consumeReplies(AmqpMethod.BasicConsume consume, String tag) throws AmqpException {
        if (!consume.noAck()) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, "reply consumer cannot acknowledge");
        }
        if (replyConsumer != null) {
            throw new AmqpException(ReplyCode.PRECONDITION_FAILED, "reply consumer already set");
        }
        replyConsumer = new DirectReplyConsumer(channel, tag, ackHandler);
        if (!consume.noWait()) {
            channel.out().basicConsumeOk(channel.number(), tag);
        }
    }

    /// The routing key of this channel's direct reply consumer, or `null` if it has none.
    @Nullable String replyKey() {
        return replyConsumer == null ? null : replyConsumer.key();
    }

    void cancel(AmqpMethod.BasicCancel cancel) {
        String tag = cancel.consumerTag();
        ChannelConsumer consumer = consumers.get(tag);
        if (consumer == null) {
            if (replyConsumer != null && replyConsumer.tag().equals(tag)) {
                closeReplyConsumer();
            }
            sendCancelOk(cancel);
            return;
        }
        removeConsumer(consumer);
        channel.pause();
        consumer.cancel(
                () -> channel.resumeWith(MethodId.BASIC_CANCEL, cancel, this::sendCancelOk));
    }

    private void sendCancelOk(AmqpMethod.BasicCancel cancel) {
        if (!cancel.noWait()) {
            channel.out().basicCancelOk(channel.number(), cancel.consumerTag());
        }
    }

    void get(AmqpMethod.BasicGet get) throws AmqpException {
        String name = queues.resolveName(get.queue());
        channel.connection().permissions().checkQueue(Operation.READ, name);
        QueueView queue = channel.connection().client().requireAccessibleQueue(name);
        if (queue.type() == QueueView.Type.STREAM) {
            throw AmqpErrors.INSTANCE.unsupportedByStreams("basic.get", queue);
        }
        if (queue.type() == QueueView.Type.QUORUM && queue.settings().singleActiveConsumer()) {
            throw new AmqpException(
                    ReplyCode.RESOURCE_LOCKED,
                    "cannot obtain access to locked %s. basic.get operations are not supported by quorum queues with single active consumer"
                            .formatted(ClientErrors.describe(queue)));
        }
        if (!get.noAck() && !window.mayFetch()) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "the node has no memory for more unacked messages, and this channel has %d: ack before basic.get"
                            .formatted(ackHandler.unackedCount()));
        }
        channel.pause();
        channel.connection()
                .session()
                .setFetchTimeoutListener(channel.connection()::onFetchTimeout);
        requestGet(queue, get.noAck(), 0);
    }

    /// A large message takes a second request, after its memory is reserved.
    ///
    /// @param reservedBytes 0 for the first request
    private void requestGet(QueueView queue, boolean autoAck, int reservedBytes) {
        AmqpOpenConnection connection = channel.connection();
        connection
                .session()
                .get(
                        queue,
                        autoAck,
                        Math.max(reservedBytes, LargeDeliveryWindow.MAX_SMALL_BYTES),
                        outcome -> {
                            if (outcome instanceof GetOutcome.TooLarge(int bodyBytes)) {
                                connection.memory().releaseGet(reservedBytes);
                                connection
                                        .memory()
                                        .reserveGet(
                                                bodyBytes,
                                                () -> retryGet(queue, autoAck, bodyBytes));
                                return;
                            }
                            if (reservedBytes == 0) {
                                onGetResult(queue, autoAck, outcome);
                                return;
                            }
                            // The reservation ends when the response has been written.
                            connection.recordUnflushedDelivery(reservedBytes);
                            connection.memory().onDelivery(reservedBytes);
                            onGetResult(queue, autoAck, outcome);
                            connection.flushDeliveries();
                        });
    }

    private void retryGet(QueueView queue, boolean autoAck, int reservedBytes) {
        if (channel.isClosed()) {
            channel.connection().memory().releaseGet(reservedBytes);
        } else {
            requestGet(queue, autoAck, reservedBytes);
        }
    }

    private void onGetResult(QueueView queue, boolean autoAck, GetOutcome outcome) {
        if (channel.isClosed()
                && !autoAck
                && outcome instanceof GetOutcome.Fetched(Delivery late, long remaining)) {
            channel.connection()
                    .session()
                    .settleFetched(queue, late.sequence(), Settlement.REQUEUE);
        }
        channel.resumeWith(MethodId.BASIC_GET, outcome, it -> sendGetResponse(queue, autoAck, it));
    }

    private void sendGetResponse(QueueView queue, boolean autoAck, GetOutcome outcome)
            throws AmqpException {
        ackHandler.counters.recordGet(queue, outcome, autoAck);
        switch (outcome) {
            case GetOutcome.Fetched(Delivery delivery, long readyLeft) -> {
                StoredMessage message = delivery.message();
                delivered.add(1);
                long tag =
                        autoAck
                                ? ackHandler.nextAutoAckTag()
                                : ackHandler.addUnacked(queue, delivery.sequence());
                ackHandler.traceDelivery(queue, delivery, "get", tag, autoAck);
                channel.connection().traffic().flow(FlowKind.QUEUE_READ, queue.name()).add(1);
                channel.out()
                        .basicGetOk(
                                channel.number(),
                                tag,
                                delivery.redelivered(),
                                message.exchangeBytes(),
                                message.routingKeyBytes(),
                                readyLeft);
                channel.connection()
                        .transport()
                        .frames()
                        .writeContent(
                                channel.number(),
                                DeliveryProperties.of(queue, delivery),
                                message.body());
            }
            case GetOutcome.TooLarge unhandled ->
                    throw new Check.InvariantViolation(
                            "basic.get has not retried after " + unhandled);
            case GetOutcome.Empty _ -> channel.out().basicGetEmpty(channel.number());
            case GetOutcome.Failed(MessagingError reason, String message) ->
                    throw AmqpErrors.toAmqpException(reason, message);
        }
    }

    void onDeleteRequested(long queueId) {
        consumers.values().forEach(consumer -> consumer.onDeleteRequested(queueId));
    }

    /// Removes a consumer. Its unacked deliveries stay in the channel's [UnackedDeliveryTable].
    void removeConsumer(ChannelConsumer consumer) {
        consumers.remove(consumer.tag(), consumer);
        updateSnapshot();
    }

    /// Cancels all consumers when the channel closes.
    ///
    /// @param done runs once the auto-delete queues that had only these consumers are deleted
    void cancelAll(Runnable done) {
        List<ChannelConsumer> all = List.copyOf(consumers.values());
        consumers.clear();
        updateSnapshot();
        // An array, so that lambdas can update it. The initial 1 stands for this method.
        int[] remaining = {1};
        Runnable onCancelled =
                () -> {
                    remaining[0]--;
                    if (remaining[0] == 0) {
                        done.run();
                    }
                };
        for (ChannelConsumer consumer : all) {
            if (consumer.queue().autoDelete()) {
                remaining[0]++;
                consumer.cancel(onCancelled);
            } else {
                consumer.cancel(() -> {});
            }
        }
        onCancelled.run();
    }

    /// Stops all deliveries when the channel closes.
    void close() {
        window.close();
        closeReplyConsumer();
    }

    private void closeReplyConsumer() {
        if (replyConsumer != null) {
            replyConsumer.close();
            replyConsumer = null;
        }
    }

    /// Distributes freed window capacity. If a limit keeps several consumers waiting, the least
    /// recently served one takes capacity first, and the others are notified afterwards.
    void onWindowOpened() {
        if (windowReserved) {
            // All consumers are notified when the reservation ends.
            return;
        }
        ChannelConsumer first = window.limit() == 0 ? null : longestWaiting();
        if (first == null) {
            wakeAll();
            return;
        }
        windowReserved = true;
        window.reserveFor(first.share());
        first.claimWindow(
                () -> {
                    windowReserved = false;
                    window.reserveFor(null);
                    wakeAll();
                });
    }

    /// Returns the least recently served waiting consumer, or `null` if fewer than two are waiting.
    private @Nullable ChannelConsumer longestWaiting() {
        ChannelConsumer first = null;
        int waiting = 0;
        for (ChannelConsumer consumer : consumers.values()) {
            if (consumer.share().isWaiting()) {
                waiting++;
                if (first == null || consumer.lastServedAt() < first.lastServedAt()) {
                    first = consumer;
                }
            }
        }
        return waiting < 2 ? null : first;
    }

    private void wakeAll() {
        List<ChannelConsumer> all = new ArrayList<>(consumers.values());
        all.sort(Comparator.comparingLong(ChannelConsumer::lastServedAt));
        all.forEach(ChannelConsumer::onWindowOpened);
    }

    private void updateSnapshot() {
        channel.connection().client().countConsumers(consumers.size() - snapshot.size());
        snapshot = List.copyOf(consumers.values());
    }

    /// @return the channel's total number of deliveries
    long countDelivery() {
        delivered.add(1);
        return delivered.get();
    }

    long deliveredCount() {
        return delivered.get();
    }

    int prefetch() {
        return prefetch;
    }

    int globalPrefetch() {
        return window.limit();
    }

    /// Thread-safe.
    List<ConsumerInfo> consumerInfos() {
        return snapshot.stream().map(ChannelConsumer::info).toList();
    }
}
