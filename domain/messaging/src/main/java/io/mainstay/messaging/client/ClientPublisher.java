package io.mainstay.messaging.client;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.MessageSpan;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Validates, routes and publishes the messages of a [BrokerClient].
public final class ClientPublisher {
    public enum Result {
        /// Stored in every queue that it was routed to.
        CONFIRMED,
        /// Routed to no queue.
        UNROUTABLE,
        /// A queue is full and rejects publishes.
        REJECTED,
        /// May or may not be stored.
        FAILED
    }

    /// A message that has passed all checks.
    record Admitted(ComposedMessage message, List<QueueView> targets, @Nullable MessageSpan span) {}

    /// The heap that a pending hold or decision takes besides its message.
    private static final int HELD_OVERHEAD_BYTES = 1024;

    private final BrokerClient client;

    private final PublishRules<ClientException> rules;
    private final ChannelPublishStats stats;

    /// `null` if tracing is disabled.
    private final @Nullable PublishSpans spans;

    final SingleWriterCounter published = new SingleWriterCounter();
    private final SingleWriterCounter pending = new SingleWriterCounter();
    private long pendingHeldBytes;
    private boolean usesSession;
    private @Nullable CompletableFuture<Void> idle;

    ClientPublisher(BrokerClient client) {
        this.client = client;

        this.rules = client.core.newPublishRules();
        this.stats =
                new ChannelPublishStats(
                        client.messaging().traffic(),
                        client.transport.protocol(),
                        client.vhostName());
        MessageSpanFactory tracer = client.messaging().tracer();
        this.spans = tracer == null ? null : new PublishSpans(tracer, client.vhostName());
    }

    /// @param message without a TTL of its own, it has that of its `expiration` property
    /// @param done may run before this method returns. The results for different queues arrive in any order. `null` if the client expects no confirm
    public void publish(ComposedMessage message, @Nullable Consumer<Result> done)
            throws ClientException {
        send(admit(message, null, done != null), done);
    }

    /// @param targets some of the queues that [#route] has returned
    public void publish(
            ComposedMessage message, List<QueueView> targets, @Nullable Consumer<Result> done)
            throws ClientException {
        send(admit(message, targets, done != null), done);
    }

    /// Stores a message until its `x-delay` has passed, and then routes it. Needs [ClientTopology#enableScheduling].
    public void schedule(ComposedMessage message, @Nullable Consumer<Result> done)
            throws ClientException {
        publish(message, routeScheduled(message), done);
    }

    /// Authorizes the message now, since there is no user when it is due.
    List<QueueView> routeScheduled(ComposedMessage message) throws ClientException {
        List<QueueView> targets = route(message);
        if (message.delayMs() == 0) {
            return targets;
        }
        if (isDirectReply(message) || HeldPublishHandler.handles(message.decodedProperties())) {
            throw new ClientException(
                    Kind.UNSUPPORTED, "a direct reply or a held message cannot be scheduled");
        }
        QueueView scheduler = ScheduledDelivery.queue(client.vhost());
        if (scheduler == null) {
            throw new ClientException(
                    Kind.UNAVAILABLE, "the exchange for scheduled messages was deleted");
        }
        return List.of(scheduler);
    }

    /// Authorizes and routes a message without publishing it.
    public List<QueueView> route(ComposedMessage message) throws ClientException {
        ClientTopology.checkLength("routing key", message.routingKey());
        checkSize("message size", message.bodyBytes(), client.core.services().messageMaxBytes());
        checkSize(
                "size of the message headers",
                message.decodedProperties().bytes().remaining(),
                ComposedMessage.MAX_PROPERTIES_BYTES);
        VhostView vhost = client.vhost();
        List<QueueView> targets = new ArrayList<>(1);
        rules.route(
                vhost,
                rules.requireExchange(vhost, message.exchange(), message.routingKey()),
                message,
                targets);
        if (client.transport.protocol() == MessagingProtocol.AMQP10) {
            // Every publish is mandatory: an unroutable one is released.
            TailQueues.clearIfUnroutable(targets);
        }
        return targets;
    }

    private static void checkSize(String what, int bytes, int max) throws ClientException {
        if (bytes > max) {
            throw new ClientException(
                    Kind.INVALID,
                    "%s %s is larger than the limit of %s bytes".formatted(what, bytes, max));
        }
    }

    Admitted admit(ComposedMessage message, @Nullable List<QueueView> targets, boolean needsConfirm)
            throws ClientException {
        client.checkOpen();
        MessageSpan span = spans == null ? null : spans.begin(message);
        try {
            List<QueueView> queues = targets == null ? route(message) : targets;
            ComposedMessage valid = validate(message, queues);
            published.add(1);
            stats.recordReceived(message.exchange(), message.bodyBytes(), needsConfirm);
            client.transport.scheduleFlush();
            return new Admitted(valid, queues, span);
        } catch (ClientException error) {
            PublishSpans.onRejected(span, error.kind().name(), error.getMessage());
            throw error;
        }
    }

    private ComposedMessage validate(ComposedMessage message, List<QueueView> targets)
            throws ClientException {
        MessageProperties properties = rules.resolveReplyTo(message.decodedProperties(), null);
        rules.checkUserId(properties);
        long ttlMs = message.ttlMs() < 0 ? rules.ttlMs(properties) : message.ttlMs();
        PublishId id = rules.checkHeaders(properties);
        if (id != null
                && targets.size() == 1
                && targets.getFirst().equals(ScheduledDelivery.queue(client.vhost()))) {
            // The messages for all destinations share this queue.
            String scope =
                    String.join(
                            "\0",
                            id.unscoped().publisher(),
                            message.exchange(),
                            message.routingKey());
            id =
                    new PublishId(
                                    UUID.nameUUIDFromBytes(scope.getBytes(StandardCharsets.UTF_8))
                                            .toString(),
                                    id.sequence())
                            .scopedTo(client.user().name());
        }
        if (id == null && ttlMs == message.ttlMs()) {
            return message;
        }
        return new ComposedMessage(
                message.exchange(),
                message.routingKey(),
                id == null
                        ? properties
                        : properties.withHeaders(PublishId.stripHeaders(properties.headers())),
                message.body(),
                ttlMs,
                id == null ? message.publishId() : id);
    }

    static boolean isDirectReply(ComposedMessage message) {
        return message.exchange().isEmpty() && DirectReplyRouter.isReplyKey(message.routingKey());
    }

    private void send(Admitted admitted, @Nullable Consumer<Result> done) throws ClientException {
        ComposedMessage message = admitted.message;
        if (isDirectReply(message)
                && client.core.services().replies().reply(message.routingKey(), message)) {
            PublishSpans.end(admitted.span, MessageSpan.Outcome.REPLIED);
            report(Result.CONFIRMED, done);
        } else if (HeldPublishHandler.handles(message.decodedProperties())) {
            sendHeld(admitted, done);
        } else if (recordRouting(admitted)) {
            usesSession = true;
            client.session()
                    .publish(
                            isFanOut(admitted, done != null) ? message.parkable() : message,
                            admitted.targets,
                            track(admitted, done),
                            0);
        } else {
            report(Result.UNROUTABLE, done);
        }
    }

    /// Whether a topic's subscribers each get the message, even if some are full. For AMQP and STOMP
    /// a full queue is the publisher's concern, as in RabbitMQ, except at the exchange of JMS topics.
    private boolean isFanOut(Admitted admitted, boolean needsConfirm) {
        return admitted.targets.size() > 1
                && switch (client.transport.protocol()) {
                    case MQTT311, MQTT50 -> needsConfirm;
                    case OPENWIRE -> true;
                    case AMQP091, AMQP10, STOMP ->
                            admitted.message.exchange().equals(TopicFanout.EXCHANGE);
                };
    }

    private void sendHeld(Admitted admitted, @Nullable Consumer<Result> done)
            throws ClientException {
        ComposedMessage message = admitted.message;
        HeldPublishHandler.Request request =
                new HeldPublishHandler<>(client.core)
                        .parseRequest(message, message.decodedProperties(), done != null);
        PublishListener listener = track(admitted, done);
        int bytes = message.bodyBytes() + message.properties().remaining() + HELD_OVERHEAD_BYTES;
        pendingHeldBytes += bytes;
        request.execute(
                stored ->
                        client.core.runOnEventLoop(
                                () -> {
                                    pendingHeldBytes -= bytes;
                                    listener.onPublishOutcome(
                                            0,
                                            stored
                                                    ? PublishOutcome.CONFIRMED
                                                    : PublishOutcome.FAILED);
                                }));
    }

    /// @return whether the message has a queue
    boolean recordRouting(Admitted admitted) {
        if (admitted.targets.isEmpty()) {
            stats.recordUnroutable(false);
            PublishSpans.end(admitted.span, MessageSpan.Outcome.UNROUTABLE);
            return false;
        }
        stats.recordRouted(admitted.message.exchange(), admitted.targets.size());
        admitted.targets.forEach(client.transport::onRouted);
        return true;
    }

    private PublishListener track(Admitted admitted, @Nullable Consumer<Result> done) {
        pending.add(1);
        PublishListener listener = (_, outcome) -> onOutcome(outcome, done);
        return spans == null
                ? listener
                : spans.wrapListener(admitted.span, admitted.targets.size(), listener);
    }

    private void onOutcome(PublishOutcome outcome, @Nullable Consumer<Result> done) {
        pending.add(-1);
        client.transport.scheduleFlush();
        report(
                switch (outcome) {
                    case CONFIRMED -> Result.CONFIRMED;
                    case REJECTED -> Result.REJECTED;
                    case FAILED -> Result.FAILED;
                },
                done);
        if (pendingCount() == 0 && idle != null) {
            CompletableFuture<Void> waiting = idle;
            idle = null;
            waiting.complete(null);
        }
    }

    private void report(Result result, @Nullable Consumer<Result> done) {
        if (done != null) {
            if (result == Result.CONFIRMED || result == Result.UNROUTABLE) {
                stats.recordConfirmed();
            }
            done.accept(result);
        }
    }

    /// Returns the number of publishes without a result. Thread-safe.
    public int pendingCount() {
        return (int) pending.get();
    }

    /// Completes when no publish is pending.
    public CompletableFuture<Void> whenIdle() {
        if (pendingCount() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        if (idle == null) {
            idle = new CompletableFuture<>();
        }
        return idle;
    }

    long pendingBytes() {
        return pendingHeldBytes + (usesSession ? client.session().pendingBytes() : 0);
    }

    boolean isThrottled() {
        return usesSession && client.session().isThrottled();
    }

    void flush() {
        stats.flush();
        if (usesSession) {
            client.session().flush();
        }
    }

    void close() {
        stats.flush();
        if (spans != null) {
            spans.end();
        }
    }
}
