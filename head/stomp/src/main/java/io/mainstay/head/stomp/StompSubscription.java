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
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// One subscription, which writes MESSAGE frames. They come from a queue's consumer, or from the node's [TopicFanout].
final class StompSubscription implements ClientConsumer.Listener, FanoutListener {
    private final StompConnection connection;

    /// `null` if a 1.0 client gave none.
    private final @Nullable String id;

    /// Unique in the cluster. A message id consists of it and the delivery's tag.
    final String messageIdPrefix;

    final StompDestination destination;
    final SubscribeOptions options;
    private @Nullable ClientConsumer consumer;
    private @Nullable FanoutSubscriber fanout;
    private long fanoutTag;
    private boolean cancelled;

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
            ConsumerSpec spec =
                    options.toSpec(
                            tag,
                            queue,
                            destination.isExchange(),
                            exclusive,
                            connection.listener().clock().wallMs());
            return connection
                    .client()
                    .consume(queue, spec, options.arguments(), this)
                    .thenAccept(this::onSubscribed);
        } catch (ClientException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
    }

    private void onSubscribed(ClientConsumer subscribed) {
        consumer = subscribed;
        if (options.browsing()) {
            subscribed
                    .handle()
                    .setCredit(
                            Integer.MAX_VALUE,
                            () ->
                                    connection.send(
                                            newFrame(
                                                            0,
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

    /// Whether it is cancelled and expects no more ACKs.
    boolean isFinished() {
        return cancelled && (consumer == null || consumer.unackedCount() == 0);
    }

    @Override
    public void onDelivery(ClientConsumer source, long tag, Delivery delivery) {
        try {
            write(
                    tag,
                    delivery.message(),
                    MessageProperties.of(DeliveryProperties.of(source.queue(), delivery)),
                    delivery.redelivered());
        } catch (FieldTableException corrupt) {
            connection.fail(ClientException.of(corrupt));
        }
    }

    @Override
    public void onEnded(ClientConsumer source, ClientException reason) {
        if (!cancelled) {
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
            write(++fanoutTag, message, message.decodeProperties(), false);
        }
    }

    private void write(
            long tag, StoredMessage message, MessageProperties properties, boolean redelivered) {
        StompFrameBuilder frame =
                newFrame(tag, destination.describe(message)).header("redelivered", redelivered);
        StompMessageMapper.addHeaders(properties, frame);
        connection.send(frame.body(message.body()));
        connection.head.metrics().delivered.increment();
    }

    private StompFrameBuilder newFrame(long tag, String sentTo) {
        String messageId = messageIdPrefix + tag;
        boolean hasAck =
                options.ack() != SubscribeOptions.AckMode.AUTO
                        && connection.version() == StompVersion.V1_2;
        return new StompFrameBuilder("MESSAGE", connection.version())
                .header("subscription", id)
                .header("destination", sentTo)
                .header("message-id", messageId)
                .header("ack", hasAck ? messageId : null);
    }
}
