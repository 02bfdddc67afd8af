package io.mainstay.head.openwire;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.openwire.wire.OpenWireBodies;
import io.mainstay.head.openwire.wire.OpenWireId;
import io.mainstay.head.openwire.wire.OpenWireRequest;
import io.mainstay.head.openwire.wire.OpenWireRequest.ProducerInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.RejectedSend;
import io.mainstay.head.openwire.wire.OpenWireRequest.Send;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientPublisher;
import io.mainstay.messaging.client.ClientTransaction;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Publishes the messages of a connection. Confined to the event loop.
final class OpenWireSendHandler {

    /// Half of a queue's deduplication window, behind which a resent message counts as stored.
    private static final int MAX_PENDING_RESENDABLE = 2_048;

    /// A compressed body of up to this size does not wait for memory.
    private static final int SMALL_BODY_BYTES = 4 << 10;

    private final OpenWireContext context;
    private final OpenWireResponder responder;
    private final OpenWireTransactions transactions;
    private final Set<OpenWireId> producersWithWindow = new HashSet<>();

    private int sendsSinceIdle;

    OpenWireSendHandler(OpenWireContext context, OpenWireTransactions transactions) {
        this.context = context;
        this.responder = context.responder();
        this.transactions = transactions;
    }

    CompletableFuture<?> addProducer(ProducerInfo info) throws ClientException {
        List<JmsDestination> parts =
                info.destination() instanceof JmsDestination named
                        ? OpenWireRules.checkParts(named, false)
                        : List.of();
        for (JmsDestination destination : parts) {
            context.client().permissions().checkExchange(Operation.WRITE, destination.exchange());
        }
        if (info.windowBytes() > 0) {
            OpenWireRules.checkCount(producersWithWindow.size(), "producers with a window");
            producersWithWindow.add(info.id());
        }
        return context.jms()
                .prepareAll(parts.stream().filter(part -> !part.isTemporary()).toList());
    }

    void removeProducer(OpenWireId id) {
        producersWithWindow.remove(id);
    }

    void removeProducersOf(long session) {
        producersWithWindow.removeIf(id -> id.session() == session);
    }

    void send(OpenWireRequest request, Send send) {
        try {
            OpenWireSendMapper mapper = new OpenWireSendMapper(context, send.message());
            List<JmsDestination> parts = mapper.destinations();
            boolean needsDeadLetterQueue =
                    send.message().expirationMs() > 0
                            && send.message().persistent()
                            && !context.jms().hasDeadLetterQueue()
                            && parts.stream()
                                    .anyMatch(part -> part.kind() == JmsDestination.Kind.QUEUE);
            if (parts.size() == 1
                    && !needsDeadLetterQueue
                    && context.jms().isReady(parts.getFirst())
                    && !mapper.isScheduled()) {
                publish(request, send, mapper);
                return;
            }
            CompletableFuture<?> ready = context.jms().prepareAll(parts);
            if (needsDeadLetterQueue) {
                ready = ready.thenCompose(_ -> context.jms().ensureDeadLetterQueue());
            }
            if (mapper.isScheduled()) {
                ready = ready.thenCompose(_ -> context.client().topology().enableScheduling());
            }
            context.socket()
                    .await(
                            ready,
                            _ -> publish(request, send, mapper),
                            failure -> complete(request, send, failure));
        } catch (ClientException failure) {
            complete(request, send, failure);
        }
    }

    private void publish(OpenWireRequest request, Send send, OpenWireSendMapper mapper) {
        MemoryPool pending = context.socket().listener().services().quotas().pendingPublishes();
        if (pending.isOverdrawn()
                && OpenWireBodies.inflatesBeyond(send.message(), SMALL_BODY_BYTES)) {
            CompletableFuture<Void> room = new CompletableFuture<>();
            pending.whenRoom(
                    () -> room.complete(null), context.socket().listener().messageMaxBytes());
            context.socket().await(room, _ -> publish(request, send, mapper));
            return;
        }
        try {
            mapper.decodeBody();
            if (send.transaction() != OpenWireRequest.NO_TRANSACTION) {
                addTo(
                        transactions
                                .join(send.transaction(), send.message().id().key().producer())
                                .work(),
                        mapper,
                        false);
                complete(request, send, null);
            } else if (mapper.repeats() > 0 || mapper.destinations().size() > 1) {
                publishCopies(request, send, mapper);
            } else {
                publishOnce(request, send, mapper);
            }
        } catch (ClientException failure) {
            complete(request, send, failure);
        }
    }

    private static void addTo(
            ClientTransaction transaction, OpenWireSendMapper mapper, boolean mayBeResent)
            throws ClientException {
        for (JmsDestination destination : mapper.destinations()) {
            for (int copy = 0; copy <= mapper.repeats(); copy++) {
                ComposedMessage message = mapper.compose(destination, copy, mayBeResent);
                if (mapper.isScheduled()) {
                    transaction.schedule(message);
                } else {
                    transaction.publish(message);
                }
            }
        }
    }

    /// A transaction stores all copies or none, and limits their size.
    private void publishCopies(OpenWireRequest request, Send send, OpenWireSendMapper mapper)
            throws ClientException {
        ClientTransaction copies = context.client().begin();
        try {
            addTo(copies, mapper, responder.isFaultTolerant());
        } catch (ClientException failure) {
            copies.rollback();
            throw failure;
        }
        context.socket()
                .await(
                        copies.commit(),
                        _ -> complete(request, send, null),
                        failure -> complete(request, send, failure));
    }

    private void publishOnce(OpenWireRequest request, Send send, OpenWireSendMapper mapper)
            throws ClientException {
        ClientPublisher publisher = context.client().publisher();
        JmsDestination destination = mapper.destinations().getFirst();
        ComposedMessage message = mapper.compose(destination, 0, responder.isFaultTolerant());
        Consumer<ClientPublisher.Result> done =
                result -> complete(request, send, failureOf(result, destination));
        if (mapper.isScheduled()) {
            publisher.schedule(message, done);
        } else {
            publisher.publish(message, done);
        }
        limitPending(publisher, send.message().compressed());
    }

    /// Backpressure acts between reads, and one read may decompress to a thousand times its size.
    private void limitPending(ClientPublisher publisher, boolean wasCompressed) {
        boolean wasIdle = publisher.pendingCount() <= 1;
        sendsSinceIdle = (wasIdle ? 0 : sendsSinceIdle) + 1;
        if ((wasCompressed && context.client().exceedsPendingLimit())
                || (responder.isFaultTolerant() && sendsSinceIdle >= MAX_PENDING_RESENDABLE)) {
            context.socket().await(publisher.whenIdle(), _ -> {});
        }
    }

    private static @Nullable ClientException failureOf(
            ClientPublisher.Result result, JmsDestination destination) {
        return switch (result) {
            case CONFIRMED -> null;
            case UNROUTABLE ->
                    destination.isTopic()
                            ? null
                            : new ClientException(
                                    ClientErrors.Kind.NOT_FOUND,
                                    "Queue '%s' has been deleted".formatted(destination.name()));
            case REJECTED ->
                    new ClientException(
                            ClientErrors.Kind.LIMIT_REACHED,
                            "A queue of destination '%s' is full".formatted(destination.name()));
            case FAILED ->
                    new ClientException(
                            ClientErrors.Kind.UNKNOWN,
                            "The message to '%s' may or may not have been stored"
                                    .formatted(destination.name()));
        };
    }

    private void complete(OpenWireRequest request, Send send, @Nullable ClientException failure) {
        if (failure == null) {
            responder.succeed(request);
        } else {
            transactions.reject(request, send.transaction(), failure);
        }
        releaseWindow(request, send.message().id().key().producer(), send.message().windowBytes());
    }

    void reject(OpenWireRequest request, RejectedSend send) {
        transactions.reject(request, send.transaction(), OpenWireRules.invalid(send.reason()));
        if (send.producer() != null) {
            releaseWindow(request, send.producer(), send.windowBytes());
        }
    }

    private void releaseWindow(OpenWireRequest request, OpenWireId producer, int bytes) {
        if (!request.needsResponse() && producersWithWindow.contains(producer)) {
            context.socket().write(responder.frame().producerAck(producer, bytes));
        }
    }
}
