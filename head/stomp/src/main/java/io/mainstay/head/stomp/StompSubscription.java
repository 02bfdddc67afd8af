package io.mainstay.head.stomp;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTopology;
import io.mainstay.messaging.client.DeliveryProperties;
import io.mainstay.messaging.fanout.FanoutListener;
import io.mainstay.messaging.fanout.FanoutSubscriber;
import io.mainstay.messaging.message.BodyType;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// One subscription, which writes MESSAGE frames. They come from a queue's consumer, or from the node's [TopicFanout].
final class StompSubscription implements ClientConsumer.Listener, FanoutListener {
    private final StompConnection connection;

    /// `null` if a 1.0 client gave none.
    final @Nullable String id;

    /// Unique in the cluster. A delivery id consists of it and the delivery's tag.
    final String messageIdPrefix;

    final StompDestination destination;
    final SubscribeOptions options;
    private @Nullable ClientConsumer consumer;
    private @Nullable FanoutSubscriber fanout;
    private long fanoutTag;
    private boolean cancelled;
    private boolean credited;

    /// Set if a wildcard matched the queue, whose deletion is then no error.
    private @Nullable Runnable onQueueDeleted;

    StompSubscription(
            StompConnection connection,
            @Nullable String id,
            String messageIdPrefix,
            StompDestination destination,
            SubscribeOptions options) {
        this.connection = connection;
        this.id = id;
        this.messageIdPrefix = messageIdPrefix;
        this.destination = destination;
        this.options = options;
    }

    @Nullable ClientConsumer consumer() {
        return consumer;
    }

    CompletableFuture<?> consume(QueueView queue, boolean exclusive) {
        try {
            String tag = "T_" + (id == null ? destination.key() : id);
            credited =
                    connection.head.isActiveMq()
                            && !options.isAutoAck()
                            && options.prefetch() > 0
                            && queue.type() != QueueView.Type.STREAM;
            ConsumerSpec spec =
                    options.toSpec(
                            tag,
                            queue,
                            destination.isExchange(),
                            exclusive,
                            credited,
                            connection.listener().clock().wallMs());
            return connection
                    .client()
                    .consume(queue, spec, options.arguments(), this)
                    .thenAccept(this::onSubscribed);
        } catch (ClientException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
    }

    /// Consumes from a queue that a wildcard has matched.
    CompletableFuture<?> consumeMatch(QueueView queue, Runnable onDeleted) {
        onQueueDeleted = onDeleted;
        return consume(queue, false)
                .handle(
                        (_, failure) -> {
                            if (failure != null) {
                                end(ClientException.of(failure));
                            }
                            return failure == null;
                        });
    }

    /// Refills the prefetch window. Unlike a queue's own limit, it excludes the messages that an open
    /// transaction has acked.
    void grantCredit() {
        if (credited && !cancelled && consumer != null) {
            consumer.handle()
                    .setCredit(Math.max(0, options.prefetch() - consumer.unackedCount()), null);
        }
    }

    private void onSubscribed(ClientConsumer subscribed) {
        consumer = subscribed;
        grantCredit();
        if (options.browsing()) {
            subscribed
                    .handle()
                    .setCredit(
                            Integer.MAX_VALUE,
                            () ->
                                    connection.send(
                                            newFrame(
                                                            0,
                                                            null,
                                                            destination.kind().prefix
                                                                    + destination.key())
                                                    .header("browser", "end")));
        }
    }

    CompletableFuture<?> joinFanout() throws ClientException {
        BrokerClient client = connection.client();
        fanout = connection.head.fanout().subscriber(client.vhostName(), client.eventLoop(), this);
        CompletableFuture<TopologyUpdate> bound = new CompletableFuture<>();
        fanout.bind(destination.bindingKey(), outcome -> ClientTopology.complete(bound, outcome));
        return bound;
    }

    /// Checks that the user may read from the exchange, if the destination is one.
    void checkPermissions() throws ClientException {
        BrokerClient client = connection.client();
        if (destination.isExchange()) {
            client.permissions().checkExchange(Operation.READ, destination.exchange());
            if (client.vhost().exchange(destination.exchange()) instanceof ExchangeView exchange) {
                client.permissions().checkTopic(Operation.READ, exchange, destination.bindingKey());
            }
        }
    }

    /// Completes after the last MESSAGE.
    CompletableFuture<Void> cancel() {
        cancelled = true;
        if (fanout != null) {
            fanout.close();
        }
        return consumer == null ? CompletableFuture.completedFuture(null) : consumer.cancel();
    }

    boolean isCancelled() {
        return cancelled;
    }

    /// Whether it is cancelled and expects no more ACKs. ActiveMQ expects none after UNSUBSCRIBE.
    boolean isFinished() {
        return cancelled
                && (consumer == null
                        || connection.head.isActiveMq()
                        || consumer.unackedCount() == 0);
    }

    @Override
    public void onDelivery(ClientConsumer source, long tag, Delivery delivery) {
        try {
            StoredMessage message = delivery.message();
            MessageProperties properties =
                    MessageProperties.of(DeliveryProperties.of(source.queue(), delivery));
            String messageId = null;
            if (connection.activeMqAcks instanceof ActiveMqAckHandler acks) {
                messageId = ActiveMqHeaders.messageId(properties, source.queue(), delivery);
                if (!options.isAutoAck()) {
                    String ackId =
                            connection.version() == StompVersion.V1_2
                                    ? messageIdPrefix + tag
                                    : messageId;
                    acks.add(
                            new ActiveMqAckHandler.Unacked(
                                    this,
                                    source,
                                    tag,
                                    ackId,
                                    message.routingKey(),
                                    properties.persistent()));
                }
            }
            write(tag, messageId, message, properties, delivery.redelivered());
        } catch (FieldTableException corrupt) {
            connection.fail(ClientException.of(corrupt));
        }
    }

    @Override
    public void onEnded(ClientConsumer source, ClientException reason) {
        end(reason);
    }

    private void end(ClientException reason) {
        if (cancelled) {
            return;
        }
        if (onQueueDeleted != null && reason.kind() == ClientErrors.Kind.NOT_FOUND) {
            onQueueDeleted.run();
        } else {
            connection.fail(reason, null);
        }
    }

    @Override
    public void onMessage(StoredMessage message) {
        connection.backlog.offer(this, message);
    }

    @Override
    public void onFailed(String reason) {
        connection.fail(new ClientException(ClientErrors.Kind.UNAVAILABLE, reason), null);
    }

    void writeFromFanout(StoredMessage message) {
        if (!cancelled) {
            connection.client().counters().recordFanoutDelivery();
            MessageProperties properties = message.decodeProperties();
            String messageId =
                    connection.head.isActiveMq() ? ActiveMqHeaders.jmsMessageId(properties) : null;
            write(++fanoutTag, messageId, message, properties, false);
        }
    }

    private void write(
            long tag,
            @Nullable String messageId,
            StoredMessage message,
            MessageProperties properties,
            boolean redelivered) {
        boolean isActiveMq = connection.head.isActiveMq();
        StompFrameBuilder frame = newFrame(tag, messageId, destinationOf(message));
        if (redelivered || !isActiveMq) {
            frame.header("redelivered", redelivered);
        }
        StompMessageMapper.addHeaders(properties, frame, isActiveMq);
        boolean isText =
                isActiveMq
                        && Objects.equals(
                                BodyType.TEXT.contentType(),
                                properties.text(MessageProperties.Property.CONTENT_TYPE));
        connection.send(isText ? frame.textBody(message.body()) : frame.body(message.body()));
        connection.head.metrics().delivered.increment();
    }

    /// RabbitMQ shows where a message was sent, and ActiveMQ the queue that it comes from.
    private String destinationOf(StoredMessage message) {
        if (!connection.head.isActiveMq() || destination.isExchange()) {
            return destination.describe(message);
        }
        return destination.kind() == StompDestination.Kind.QUEUE
                ? ActiveMqDestinations.ofQueue(destination.key())
                : destination.kind().prefix + destination.key();
    }

    /// @param messageId `null` for the id of the delivery
    private StompFrameBuilder newFrame(long tag, @Nullable String messageId, String sentTo) {
        String deliveryId = messageIdPrefix + tag;
        boolean hasAck =
                options.ack() != SubscribeOptions.AckMode.AUTO
                        && connection.version() == StompVersion.V1_2;
        return new StompFrameBuilder("MESSAGE", connection.version())
                .header("subscription", id)
                .header("destination", sentTo)
                .header("message-id", messageId == null ? deliveryId : messageId)
                .header("ack", hasAck ? deliveryId : null);
    }
}
