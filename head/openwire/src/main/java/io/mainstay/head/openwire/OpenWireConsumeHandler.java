package io.mainstay.head.openwire;

import io.mainstay.head.openwire.wire.OpenWireId;
import io.mainstay.head.openwire.wire.OpenWireRequest;
import io.mainstay.head.openwire.wire.OpenWireRequest.AckType;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConsumerInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessageAck;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTopology;
import io.mainstay.messaging.jms.JmsClient;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The consumers of a connection. Confined to the event loop.
final class OpenWireConsumeHandler {

    /// Spaces the dispatch numbers of successive sockets, so that a stale ack is recognized.
    private static final long DISPATCH_NUMBERS_PER_MS = 100_000;

    private final OpenWireContext context;
    private final OpenWireTransactions transactions;
    private final TempDestinationAdvisor advisor;
    private final Map<OpenWireId, OpenWireConsumer> consumers = new HashMap<>();
    private long dispatchNumber;

    OpenWireConsumeHandler(
            OpenWireContext context,
            OpenWireTransactions transactions,
            TempDestinationAdvisor advisor) {
        this.context = context;
        this.transactions = transactions;
        this.advisor = advisor;
        this.dispatchNumber = context.nowMs() * DISPATCH_NUMBERS_PER_MS;
    }

    void add(OpenWireRequest request, ConsumerInfo info) throws ClientException {
        OpenWireResponder responder = context.responder();
        if (info.destination().equals(TempDestinationAdvisor.TOPIC)) {
            advisor.subscribe(info);
            responder.succeed(request);
            return;
        }
        if (consumers.containsKey(info.id())) {
            responder.succeed(request);
            return;
        }
        check(info);
        try {
            JmsClient.checkSelector(info.selector());
        } catch (ClientException invalid) {
            responder.reject(request, "InvalidSelectorException", invalid.getMessage());
            return;
        }
        var consumer = new OpenWireConsumer(context, info, advisor, () -> ++dispatchNumber);
        responder.respondAfter(
                request, consumer.start().thenRun(() -> consumers.put(info.id(), consumer)));
    }

    private void check(ConsumerInfo info) throws ClientException {
        OpenWireRules.checkCount(consumers.size(), "consumers");
        OpenWireRules.checkParts(info.destination(), true);
        if (info.retroactive() && info.destination().isTopic()) {
            throw OpenWireRules.unsupported("consumer.retroactive");
        }
        String durable = info.subscription();
        ClientTopology.checkLength("subscription name", durable == null ? "" : durable);
        // The client id is unique, so no other connection can use the subscription.
        if (durable != null
                && consumers.values().stream()
                        .anyMatch(other -> durable.equals(other.info().subscription()))) {
            throw OpenWireRules.invalid("Durable subscription '%s' is in use".formatted(durable));
        }
    }

    Optional<OpenWireConsumer> find(OpenWireId id) {
        return Optional.ofNullable(consumers.get(id));
    }

    Set<Long> sessionsWithConsumers() {
        return consumers.keySet().stream().map(OpenWireId::session).collect(Collectors.toSet());
    }

    void acknowledge(OpenWireRequest request, MessageAck ack) {
        OpenWireConsumer consumer = consumers.get(ack.consumer());
        try {
            if (consumer != null && !consumer.info().browser() && awaitsDurability(request, ack)) {
                context.responder().respondAfter(request, consumer.acknowledgeDurably(ack));
                return;
            }
            if (consumer != null) {
                consumer.acknowledge(ack, transactions);
            } else if (ack.transaction() != OpenWireRequest.NO_TRANSACTION) {
                throw OpenWireConsumer.unmatched(ack);
            }
            context.responder().succeed(request);
        } catch (ClientException failure) {
            // A disconnect would make the client resend an ack that can never match.
            if (transactions.setRollbackOnly(ack.transaction(), failure)) {
                context.responder().succeed(request);
            } else {
                context.responder().reject(request, failure);
            }
        }
    }

    private static boolean awaitsDurability(OpenWireRequest request, MessageAck ack) {
        return request.needsResponse()
                && ack.transaction() == OpenWireRequest.NO_TRANSACTION
                && (ack.type() == AckType.STANDARD || ack.type() == AckType.INDIVIDUAL);
    }

    CompletableFuture<Void> remove(Predicate<OpenWireId> selected, long lastDelivered) {
        advisor.unsubscribe(selected);
        List<OpenWireConsumer> removed =
                consumers.values().stream()
                        .filter(consumer -> selected.test(consumer.info().id()))
                        .toList();
        consumers.keySet().removeIf(selected);
        return CompletableFuture.allOf(
                removed.stream()
                        .map(consumer -> consumer.close(lastDelivered))
                        .toArray(CompletableFuture<?>[]::new));
    }

    void stop() {
        consumers.values().forEach(OpenWireConsumer::stop);
    }
}
