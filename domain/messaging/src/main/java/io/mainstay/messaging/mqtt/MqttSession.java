package io.mainstay.messaging.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.ChangeResult;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.rules.MqttTopics;
import io.mainstay.messaging.mqtt.service.SessionLog;
import io.mainstay.messaging.mqtt.state.MqttMachine;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// One connection's side of an MQTT session.
///
/// ```
/// connect → (CONNACK) → resumeDeliveries → requests … → close
/// ```
/// Confined to the event loop, on which its futures complete. The caller starts no request while a future is pending. Its parts are created on first use, so that an idle connection stays small.
public final class MqttSession {
    /// The max [weight][MqttApplicationMessage#weight] of a retained or QoS 2 message, which must fit in one request between nodes.
    public static final int MAX_STORED_MESSAGE_BYTES = 900 << 10;

    /// The max unacknowledged messages from a client of MQTT 5.
    public static final int RECEIVE_MAXIMUM = 1_024;

    static final long RETRY_MS = 250;
    private static final long DRAIN_TIMEOUT_MS = 10_000;

    /// Shorter than the timeout of the handshake, so that the client receives the reason.
    private static final long TAKEOVER_WAIT_MS = 8_000;

    private static final String BRIDGE_STATE_FILTER = "$SYS/broker/connection/+/state";

    /// @param ttlMs the message's expiry interval, or -1
    public record Will(MqttApplicationMessage message, long delaySeconds, long ttlMs) {}

    /// @param identifier the subscription identifier, or 0
    public record Subscription(
            String filter,
            int qos,
            boolean noLocal,
            boolean retainAsPublished,
            RetainHandling retainHandling,
            int identifier) {
        public boolean hasValidFilter() {
            return MqttTopics.isValidFilter(filter);
        }
    }

    /// When a subscription receives the retained messages.
    public enum RetainHandling {
        ALWAYS,
        IF_NEW,
        NEVER
    }

    final MqttService service;
    final BrokerClient client;
    final MqttTransport transport;
    final String clientId;
    final VhostId vhost;
    final int receiveMaximum;
    private final long connection;

    private long id;
    private long expirySeconds;
    private @Nullable String willTopic;
    private @Nullable MqttReceiver receiver;
    private @Nullable MqttSender sender;
    private @Nullable MqttSubscriptions subscriptions;
    private boolean isPaused = true;
    private boolean isClosing;

    /// @param receiveMaximum the client's max of unacknowledged messages
    public MqttSession(
            MqttService service,
            BrokerClient client,
            MqttTransport transport,
            String clientId,
            int receiveMaximum)
            throws ClientException {
        this.service = service;
        this.client = client;
        client.setSendBlocked(false);
        this.transport = transport;
        this.clientId = clientId;
        this.receiveMaximum = receiveMaximum;
        this.vhost = new VhostId(client.vhostName(), client.vhost().incarnation());
        this.connection = service.store.log().register(new LogHolder());
    }

    /// Moves the calls of the session log to the event loop.
    private final class LogHolder implements SessionLog.Holder {
        @Override
        public void onEvicted(SessionLog.Eviction cause) {
            transport.execute(() -> MqttSession.this.onEvicted(cause));
        }

        @Override
        public void prepareTakeover(Runnable done) {
            transport.execute(() -> receiver().prepareTakeover(done));
        }
    }

    public static boolean isValidClientId(String clientId) {
        return MqttTopics.fits(clientId, MqttTopics.MAX_ID_BYTES);
    }

    /// Whether a client may publish to the topic. Topics under `$SYS` and `$share` are reserved,
    /// except those on which Mosquitto's bridges report their state.
    public static boolean isValidTopic(String topic) {
        return MqttTopics.isValidName(topic)
                && MqttTopics.fits(topic, MqttTopics.MAX_BYTES)
                && (!topic.startsWith("$SYS/") || MqttTopics.matches(BRIDGE_STATE_FILTER, topic))
                && !MqttTopics.isShared(topic);
    }

    /// Takes the session from any other connection, and returns whether it existed.
    public CompletableFuture<Boolean> connect(
            boolean cleanStart, long requestedExpirySeconds, @Nullable Will will)
            throws ClientException {
        setExpirySeconds(requestedExpirySeconds);
        if (will != null) {
            authorize(will.message);
            willTopic = will.message.topic();
        }
        client.permissions().allowMqttQueues();
        var connect =
                new SessionChange.Connect(
                        vhost,
                        clientId,
                        client.user().name(),
                        client.permissions().isUnrestricted(),
                        cleanStart,
                        expirySeconds * 1000,
                        will == null
                                ? null
                                : new SessionChange.Will(
                                        will.message, will.delaySeconds * 1000, will.ttlMs));
        return prepareTakeover(connect)
                .thenCompose(
                        _ ->
                                isClosing
                                        ? CompletableFuture.failedFuture(lostError())
                                        : request(connect))
                .thenCompose(
                        values -> {
                            id = values.getFirst();
                            boolean isPresent = values.getLast() != 0;
                            CompletableFuture<Void> restored =
                                    isPresent ? restore() : completedFuture(null);
                            return restored.thenCombine(
                                    hasOutboxMessagesBefore(Long.MAX_VALUE),
                                    (_, hasEarlier) -> {
                                        if (hasEarlier) {
                                            receiver().followEarlierConnection();
                                        }
                                        return isPresent;
                                    });
                        })
                .whenComplete(
                        (_, failure) -> {
                            if (failure != null) {
                                discardWill();
                            }
                        });
    }

    /// Waits for the messages that an old connection has in flight, so that they precede its will.
    private CompletableFuture<Void> prepareTakeover(SessionChange.Connect connect) {
        CompletableFuture<Void> prepared = new CompletableFuture<>();
        transport.executeAfter(
                TAKEOVER_WAIT_MS,
                () -> {
                    if (!prepared.isDone()) {
                        prepared.completeExceptionally(
                                new ClientException(
                                        Kind.UNAVAILABLE,
                                        "The session is unavailable, or its old connection still has messages in flight; connect again"));
                    }
                });
        prepareTakeover(
                new MqttMachine.TakeoverRequest(
                        new MqttMachine.SessionName(vhost, clientId),
                        connect.user(),
                        connect.mayTakeOver()),
                prepared);
        return prepared;
    }

    private void prepareTakeover(
            MqttMachine.TakeoverRequest request, CompletableFuture<Void> prepared) {
        service.store.prepareTakeover(
                request,
                isIdle ->
                        transport.execute(
                                () -> {
                                    if (isIdle || isClosing) {
                                        prepared.complete(null);
                                    } else if (!prepared.isDone()) {
                                        transport.executeAfter(
                                                RETRY_MS, () -> prepareTakeover(request, prepared));
                                    }
                                }));
    }

    /// Returns whether the outbox may have messages of this client id below the sequence. Never fails.
    CompletableFuture<Boolean> hasOutboxMessagesBefore(long sequence) {
        var name = new MqttMachine.SessionName(vhost, clientId);
        return this.<Long>read(done -> service.store.readFirstInOutbox(name, done))
                .thenApply(first -> first < sequence)
                .exceptionally(_ -> true);
    }

    private CompletableFuture<Void> restore() {
        return this.<MqttMachine.SessionContents>read(
                        done ->
                                service.store.readSession(
                                        new MqttMachine.SessionName(vhost, clientId), done))
                .thenCompose(
                        contents -> {
                            if (contents.id() != id || isClosing) {
                                return CompletableFuture.failedFuture(lostError());
                            }

                            return subscriptions().restore(contents);
                        });
    }

    /// Checks a message that the leader will publish on the client's behalf.
    void authorize(MqttApplicationMessage message) throws ClientException {
        if (message.weight() > MAX_STORED_MESSAGE_BYTES) {
            throw new ClientException(
                    Kind.LIMIT_REACHED,
                    "A retained, will or QoS 2 message takes %d bytes, allowed: %d"
                            .formatted(message.weight(), MAX_STORED_MESSAGE_BYTES));
        }
        var _ =
                client.publisher()
                        .route(MqttMessageMapper.toStored(message, service.clock.wallMs(), null));
    }

    /// Returns the session's id, which is the origin of its messages.
    public long id() {
        return id;
    }

    public long expirySeconds() {
        return expirySeconds;
    }

    public void setExpirySeconds(long requested) {
        expirySeconds = Math.min(requested, service.maxExpirySeconds);
    }

    public void discardWill() {
        if (willTopic != null) {
            willTopic = null;
            write(new SessionChange.DiscardWill(), _ -> {});
        }
    }

    /// Returns the handler of the client's PUBLISH and PUBREL.
    public MqttReceiver receiver() {
        if (receiver == null) {
            receiver = new MqttReceiver(this);
        }
        return receiver;
    }

    /// Returns the handler of the client's PUBACK, PUBREC and PUBCOMP.
    public MqttSender sender() {
        if (sender == null) {
            sender = new MqttSender(this);
        }
        return sender;
    }

    MqttSubscriptions subscriptions() {
        if (subscriptions == null) {
            subscriptions = new MqttSubscriptions(this);
        }
        return subscriptions;
    }

    private CompletableFuture<Void> afterPublishes() {
        return receiver == null ? completedFuture(null) : receiver.whenIdle();
    }

    /// Adds or replaces a subscription, and pauses deliveries until [#resumeDeliveries]. After a failure of the kind `UNAVAILABLE` or `UNKNOWN` the caller must close the connection.
    public CompletableFuture<Void> subscribe(Subscription subscription) {
        isPaused = true;
        return afterPublishes()
                .thenCompose(
                        _ -> receiver == null ? completedFuture(null) : receiver.awaitEarlierWill())
                .thenCompose(
                        _ ->
                                isClosing
                                        ? CompletableFuture.failedFuture(lostError())
                                        : subscriptions().subscribe(subscription));
    }

    /// Returns whether the subscription existed.
    public CompletableFuture<Boolean> unsubscribe(String filter) {
        return afterPublishes().thenCompose(_ -> subscriptions().unsubscribe(filter));
    }

    /// Call it after CONNACK and SUBACK.
    public void resumeDeliveries() {
        isPaused = false;
        onWritable();
    }

    public void onWritable() {
        if (sender != null) {
            sender.sendWaiting();
        }
        if (subscriptions != null) {
            subscriptions.updateCredit();
        }
    }

    boolean canSend() {
        return !isPaused && !isClosing;
    }

    boolean isClosing() {
        return isClosing;
    }

    /// Whether deliveries from queues wait to be sent.
    public boolean hasWaitingDeliveries() {
        return sender != null && sender.hasWaiting();
    }

    /// @throws ClientException if the user may no longer have its will or one of its subscriptions
    public void checkPermissions() throws ClientException {
        checkWill();
        if (subscriptions != null) {
            subscriptions.checkPermissions();
        }
    }

    private void checkWill() throws ClientException {
        try {
            if (willTopic != null) {
                checkTopic(TopologyView.Operation.WRITE, MqttTopics.swapSeparators(willTopic));
            }
        } catch (ClientException denied) {
            discardWill();
            throw denied;
        }
    }

    void checkTopic(TopologyView.Operation operation, String key) throws ClientException {
        client.permissions().checkExchange(operation, TopicFanout.EXCHANGE);
        client.permissions()
                .checkTopic(
                        operation,
                        Check.present(
                                client.vhost().exchange(TopicFanout.EXCHANGE),
                                "amq.topic is missing"),
                        key);
    }

    /// Writes a change. The result arrives on the event loop.
    void write(SessionChange change, Consumer<ChangeResult> done) {
        service.store
                .log()
                .write(
                        connection,
                        change,
                        result ->
                                transport.execute(
                                        () -> {
                                            if (result.status()
                                                    == ChangeResult.Status.DISCONNECTED) {
                                                onEvicted(SessionLog.Eviction.LEASE_ENDED);
                                            }
                                            done.accept(result);
                                        }));
    }

    /// Repeats an empty change until there is room for its kind, or the connection closes. Repeating the refused change would write its messages to the log each time.
    void awaitRoom(SessionChange probe, Runnable then) {
        transport.executeAfter(
                RETRY_MS,
                () ->
                        write(
                                probe,
                                result -> {
                                    if (result.isOk() || isClosing) {
                                        then.run();
                                    } else {
                                        awaitRoom(probe, then);
                                    }
                                }));
    }

    /// Writes a change and returns its values.
    CompletableFuture<List<Long>> request(SessionChange change) {
        CompletableFuture<List<Long>> values = new CompletableFuture<>();
        write(
                change,
                result -> {
                    switch (result.status()) {
                        case OK, NOT_FOUND -> values.complete(result.values());
                        case FULL -> values.completeExceptionally(fullError());
                        case DENIED ->
                                values.completeExceptionally(
                                        new ClientException(
                                                Kind.ACCESS_REFUSED,
                                                "The session of client id '%s' belongs to another user"
                                                        .formatted(clientId)));
                        case DISCONNECTED -> values.completeExceptionally(lostError());
                    }
                });
        return values;
    }

    <T> CompletableFuture<T> read(Consumer<Consumer<Result<T>>> query) {
        CompletableFuture<T> response = new CompletableFuture<>();
        query.accept(
                result ->
                        transport.execute(
                                () -> {
                                    if (result instanceof Result.Applied<T>(T value)) {
                                        response.complete(value);
                                    } else {
                                        response.completeExceptionally(lostError());
                                    }
                                }));
        return response;
    }

    static ClientException fullError() {
        return new ClientException(
                Kind.LIMIT_REACHED, "The MQTT state has reached mqtt.max-state-bytes");
    }

    static ClientException lostError() {
        return new ClientException(
                Kind.UNAVAILABLE, "The session is unavailable at this node; connect again");
    }

    private void onEvicted(SessionLog.Eviction cause) {
        if (isClosing) {
            return;
        }
        isClosing = true;
        switch (cause) {
            case TAKEN_OVER -> transport.onTakenOver();
            case DELETED ->
                    transport.fail(
                            new ClientException(
                                    Kind.FORCED, "An operator has deleted the session"));
            case LEASE_ENDED -> transport.fail(lostError());
        }
    }

    /// Completes the client's publishes and then leaves the session, which starts the will's delay. Call it once.
    public CompletableFuture<Void> close() {
        isClosing = true;
        if (subscriptions != null) {
            subscriptions.close();
        }
        if (sender != null) {
            sender.close();
        }
        try {
            checkWill();
        } catch (ClientException denied) {
            // The will is discarded, and the connection closes anyway.
        }
        CompletableFuture<Void> drained = afterPublishes().thenCompose(_ -> client.whenIdle());
        if (!drained.isDone()) {
            transport.executeAfter(DRAIN_TIMEOUT_MS, () -> drained.complete(null));
        }
        return drained.thenCompose(_ -> request(new SessionChange.Disconnect(expirySeconds * 1000)))
                .handle((_, _) -> null);
    }
}
