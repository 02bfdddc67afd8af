package io.mainstay.head.stomp;

import io.mainstay.head.stomp.StompDestination.Kind;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientPublisher;
import io.mainstay.messaging.client.ClientTransaction;
import io.mainstay.messaging.client.DirectReplyRouter;
import io.mainstay.messaging.message.MessageProperties;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Handles a SEND to one destination: creates the queues that it needs, and then publishes or buffers its message.
final class StompSendHandler {
    private final StompConnection connection;
    private final BrokerClient client;
    private final StompFrame frame;
    private final @Nullable ClientTransaction transaction;
    private final StompDestination destination;
    private final boolean scheduled;
    private @Nullable String replyTo;

    StompSendHandler(
            StompConnection connection,
            StompFrame frame,
            StompDestination destination,
            @Nullable ClientTransaction transaction)
            throws ClientException {
        this.connection = connection;
        this.client = connection.client();
        this.frame = frame;
        this.transaction = transaction;
        this.destination = destination;
        this.scheduled = StompMessageMapper.isScheduled(frame);
        this.replyTo = frame.id("reply-to");
    }

    CompletableFuture<?> prepare() throws ClientException {
        client.permissions().checkExchange(Operation.WRITE, destination.exchange());
        CompletableFuture<?> target =
                switch (destination.kind()) {
                    case QUEUE -> StompQueueSpec.resolve(connection, destination.key(), frame);
                    case EXISTING_QUEUE -> client.topology().queue(destination.key());
                    case EXCHANGE -> client.topology().exchange(destination.exchange());
                    case TOPIC -> StompConnection.DONE;
                    case REPLY_QUEUE -> awaitReplyQueue();
                    case TEMP_QUEUE ->
                            throw StompErrors.invalid(
                                    "cannot send to /temp-queue/; use the reply-to header of the request");
                };
        if (scheduled) {
            target = target.thenCompose(_ -> client.topology().enableScheduling());
        }
        if (replyTo == null) {
            return target;
        }
        if (replyTo.startsWith("/temp-topic/")) {
            throw StompErrors.unsupported("/temp-topic/");
        }
        if (replyTo.startsWith(Kind.TEMP_QUEUE.prefix)) {
            return target.thenAcceptBoth(
                    connection.subscriptions().replyQueue(StompDestination.parse(replyTo)),
                    (_, queue) -> replyTo = queue.name());
        }
        if (replyTo.startsWith(Kind.REPLY_QUEUE.prefix)) {
            replyTo = StompDestination.parse(replyTo).key();
        }
        return target;
    }

    /// The requester may have just created its queue on another node. A queue that is gone is no error.
    private CompletableFuture<?> awaitReplyQueue() {
        return DirectReplyRouter.isReplyKey(destination.key())
                ? StompConnection.DONE
                : client.topology()
                        .queue(destination.key())
                        .handle((_, failure) -> failure == null);
    }

    void publish() throws ClientException {
        String origin = destination.isExchange() ? connection.subscriptions().origin() : null;
        MessageProperties properties =
                StompMessageMapper.toProperties(
                        frame,
                        replyTo,
                        origin,
                        connection.listener().clock(),
                        connection.head.isActiveMq());
        ComposedMessage message =
                new ComposedMessage(
                        destination.exchange(),
                        destination.key(),
                        properties,
                        frame.body(),
                        -1,
                        null);
        if (transaction != null && scheduled) {
            transaction.schedule(message);
        } else if (transaction != null) {
            transaction.publish(message);
        } else if (scheduled) {
            client.publisher().schedule(message, confirmation(message));
        } else {
            client.publisher().publish(message, confirmation(message));
        }
        connection.head.metrics().received.increment();
    }

    /// Returns `null` for a message whose loss is not reported.
    private @Nullable Consumer<ClientPublisher.Result> confirmation(ComposedMessage message) {
        String receipt = frame.header("receipt");
        return receipt == null && !message.persistent()
                ? null
                : new Confirmation(connection, receipt, connection.receipts.add(null));
    }

    /// Holds back later receipts, including that of its own frame, until the message is stored.
    private record Confirmation(
            StompConnection connection, @Nullable String receipt, Runnable onStored)
            implements Consumer<ClientPublisher.Result> {
        @Override
        public void accept(ClientPublisher.Result result) {
            switch (result) {
                case CONFIRMED, UNROUTABLE -> onStored.run();
                case REJECTED ->
                        connection.fail(
                                StompErrors.limitReached(
                                        "a queue is full and has rejected the message"),
                                receipt);
                case FAILED ->
                        connection.fail(
                                new ClientException(
                                        ClientErrors.Kind.UNKNOWN,
                                        "the message was not confirmed, and may or may not be stored"),
                                receipt);
            }
        }
    }
}
