package io.mainstay.head.openwire;

import io.mainstay.head.openwire.wire.OpenWireId;
import io.mainstay.head.openwire.wire.OpenWireRequest;
import io.mainstay.head.openwire.wire.OpenWireRequest.Begin;
import io.mainstay.head.openwire.wire.OpenWireRequest.Command;
import io.mainstay.head.openwire.wire.OpenWireRequest.Commit;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConsumerControl;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConsumerInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.DestinationInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessageAck;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessagePull;
import io.mainstay.head.openwire.wire.OpenWireRequest.ProducerInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.RejectedSend;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveConsumer;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveProducer;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveSession;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveSubscription;
import io.mainstay.head.openwire.wire.OpenWireRequest.Rollback;
import io.mainstay.head.openwire.wire.OpenWireRequest.Send;
import io.mainstay.head.openwire.wire.OpenWireRequest.SessionInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.Unsupported;
import io.mainstay.head.openwire.wire.OpenWireRequest.Xa;
import io.mainstay.head.openwire.wire.OpenWireRequest.XaRecover;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.jms.JmsClient;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Passes the commands of a logged-in connection to their handlers, and keeps its sessions and
/// temporary destinations. Confined to the event loop.
final class OpenWireCommandRouter {

    private static final long TICK_MS = 1_000;

    private final OpenWireContext context;
    private final OpenWireResponder responder;
    private final TempDestinationAdvisor advisor;
    private final OpenWireTransactions transactions;
    private final OpenWireXaHandler xa;
    private final OpenWireSendHandler sends;
    private final OpenWireConsumeHandler consumers;
    private final Set<Long> sessions = new HashSet<>();
    private final Set<JmsDestination> temporaries = new HashSet<>();
    private final Future<?> ticker;

    OpenWireCommandRouter(OpenWireContext context) {
        this.context = context;
        this.responder = context.responder();
        this.advisor = new TempDestinationAdvisor(context);
        this.transactions = new OpenWireTransactions(context);
        this.xa = new OpenWireXaHandler(context, transactions);
        this.sends = new OpenWireSendHandler(context, transactions);
        this.consumers = new OpenWireConsumeHandler(context, transactions, advisor);
        this.ticker =
                context.socket()
                        .channel()
                        .eventLoop()
                        .scheduleWithFixedDelay(
                                this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        advisor.update();
        if (context.socket().isClosing()) {
            stop();
        } else if (context.jms().hasLostClientId()) {
            context.socket()
                    .fail(
                            new ClientException(
                                    ClientErrors.Kind.FORCED,
                                    "Another connection has taken over the client id"));
        }
    }

    void handle(OpenWireRequest request) {
        try {
            switch (request.command()) {
                case Send send -> sends.send(request, send);
                case RejectedSend send -> sends.reject(request, send);
                case MessageAck ack -> consumers.acknowledge(request, ack);
                case ConsumerInfo info -> consumers.add(request, info);
                case Xa command -> xa.handle(request, command);
                case XaRecover _ -> xa.recover(request);
                case Commit(long id) ->
                        transactions.commit(request, id, consumers::sessionsWithConsumers);
                default -> responder.respondAfter(request, apply(request.command()));
            }
        } catch (ClientException failure) {
            responder.reject(request, failure);
        }
    }

    private CompletableFuture<?> apply(Command command) throws ClientException {
        return switch (command) {
            case ProducerInfo info -> sends.addProducer(info);
            case DestinationInfo(JmsDestination destination, boolean remove) ->
                    remove ? delete(destination) : create(destination);
            case RemoveSubscription(String name) -> context.jms().unsubscribe(name, false);
            case RemoveConsumer(OpenWireId id, long lastDelivered) ->
                    consumers.remove(id::equals, lastDelivered);
            case RemoveSession(long session, long lastDelivered) ->
                    removeSession(session, lastDelivered);
            default -> {
                applyLocally(command);
                yield CompletableFuture.completedFuture(null);
            }
        };
    }

    private void applyLocally(Command command) throws ClientException {
        switch (command) {
            case SessionInfo(long session) -> addSession(session);
            case Begin(long id) -> transactions.begin(id);
            case Rollback(long id) -> transactions.rollback(id);
            case RemoveProducer(OpenWireId id) -> sends.removeProducer(id);
            case ConsumerControl(OpenWireId id, int prefetch) ->
                    consumers.find(id).ifPresent(consumer -> consumer.setPrefetch(prefetch));
            case MessagePull(OpenWireId id, long timeoutMs) ->
                    consumers.find(id).ifPresent(consumer -> consumer.pull(timeoutMs));
            case Unsupported(String feature) -> throw OpenWireRules.unsupported(feature);
            default -> throw OpenWireRules.invalid("The connection is already open");
        }
    }

    /// Clients do not wait for a response to `SessionInfo`, so only closing enforces the limits.
    private void addSession(long session) {
        // Session -1 stands for the connection itself.
        if (session == -1 || sessions.contains(session)) {
            return;
        }
        try {
            OpenWireRules.checkCount(sessions.size(), "sessions");
            context.client().acquireChannel();
            sessions.add(session);
        } catch (ClientException limit) {
            responder.onFatalError(limit);
            responder.disconnectSoon();
        }
    }

    private CompletableFuture<?> removeSession(long session, long lastDelivered) {
        if (sessions.remove(session)) {
            context.client().releaseChannel();
        }
        sends.removeProducersOf(session);
        return consumers.remove(id -> id.session() == session, lastDelivered);
    }

    private CompletableFuture<?> create(JmsDestination destination) throws ClientException {
        OpenWireRules.checkDestination(destination, false);
        if (!destination.isTemporary()) {
            return context.jms().prepare(destination);
        }
        OpenWireRules.checkCount(temporaries.size(), "temporary destinations");
        return context.jms()
                .createTemporary(destination)
                .thenRun(
                        () -> {
                            temporaries.add(destination);
                            context.advisors().updateAll();
                        });
    }

    private CompletableFuture<?> delete(JmsDestination destination) throws ClientException {
        OpenWireRules.checkDestination(destination, false);
        if (destination.isTemporary()) {
            temporaries.remove(destination);
            return context.jms().deleteTemporary(destination);
        }
        if (destination.isTopic()) {
            throw OpenWireRules.unsupported("Deleting a topic");
        }
        return context.client().topology().deleteQueue(destination.name(), true, false);
    }

    /// Frees what the connection holds, so that the application can reuse it when `close()` returns.
    CompletableFuture<?> close(long lastDelivered) {
        stop();
        transactions.rollbackAll();
        sessions.forEach(_ -> context.client().releaseChannel());
        JmsClient jms = context.jms();
        return consumers
                .remove(_ -> true, lastDelivered)
                .thenCompose(_ -> context.client().publisher().whenIdle())
                .thenCompose(
                        _ ->
                                CompletableFuture.allOf(
                                        temporaries.stream()
                                                .map(jms::deleteTemporary)
                                                .toArray(CompletableFuture<?>[]::new)))
                .thenCompose(_ -> jms.releaseClientId());
    }

    /// Cancels the timers.
    void stop() {
        ticker.cancel(false);
        advisor.unsubscribe(_ -> true);
        consumers.stop();
    }
}
