package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.message.MessageExporter;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.TransferPayload;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A link that delivers from queues. It passes the link's credit to their leaders, so that no message
/// waits for credit at this node, and maps outcomes to settlements. Subclasses resolve the source.
abstract class QueueSourceLink extends SendingLink {
    static final Symbol COPY = Symbol.valueOf("copy");
    static final Symbol PRIORITY = Symbol.valueOf("rabbitmq:priority");
    private static final Symbol TRANSACTION_ID = Symbol.valueOf("txn-id");

    /// Keeps the consumer tag, which is the start of the link's name, within 255 bytes.
    private static final int MAX_TAG_CHARS = 85;

    final String tag;
    private final long maxMessageBytes;
    boolean presettled;
    boolean isJms;

    /// The results of [#prepareReject].
    private final Map<ClientConsumer, Settlement> rejections = new HashMap<>();

    private boolean draining;
    private boolean hasSentUnsettled;
    private boolean echoPending;

    /// Identifies the latest flow, which supersedes the drain of an earlier one.
    private long flowCount;

    QueueSourceLink(Amqp10Session session, Attach request) {
        super(session, request);
        this.tag =
                request.getName().substring(0, Math.min(request.getName().length(), MAX_TAG_CHARS));
        UnsignedLong maxBytes = request.getMaxMessageSize();
        this.maxMessageBytes =
                maxBytes == null || maxBytes.longValue() <= 0
                        ? Long.MAX_VALUE
                        : maxBytes.longValue();
        this.presettled = request.getSenderSettleMode() == SenderSettleMode.SETTLED;
    }

    /// See [io.mainstay.messaging.api.QueueConsumer#setCredit].
    abstract void setQueueCredit(long count, @Nullable Runnable onDrained);

    abstract boolean isStream();

    final void acceptSource(Source source) {
        source.setDynamicNodeProperties(null)
                .setDefaultOutcome(new Modified(true, false))
                .setOutcomes(
                        Accepted.DESCRIPTOR_SYMBOL,
                        Rejected.DESCRIPTOR_SYMBOL,
                        Released.DESCRIPTOR_SYMBOL,
                        Modified.DESCRIPTOR_SYMBOL);
        accept(
                attach ->
                        attach.setSource(source)
                                .setSenderSettleMode(
                                        presettled
                                                ? SenderSettleMode.SETTLED
                                                : SenderSettleMode.UNSETTLED));
    }

    @Override
    void onFlow(Flow flow) throws ClientException {
        if (flow.getProperties() != null && flow.getProperties().get(TRANSACTION_ID) != null) {
            throw new ClientException(
                    Kind.UNSUPPORTED,
                    "Transactional acquisition (txn-id in a flow) is not supported");
        }
        updateCredit(flow);
        draining = flow.getDrain();
        echoPending |= flow.getEcho();
        forwardCredit();
    }

    private void forwardCredit() {
        long current = ++flowCount;
        // A client that stops the link takes the echo to mean that no delivery follows.
        if (draining || (echoPending && credit() == 0)) {
            setQueueCredit(
                    credit(),
                    () -> {
                        if (current == flowCount) {
                            respondToFlow();
                        }
                    });
        } else {
            setQueueCredit(credit(), null);
            if (echoPending) {
                respondToFlow();
            }
        }
    }

    /// Replaces the credit that a filtered message has used, once for each batch of deliveries.
    final void refundCredit() {
        long current = ++flowCount;
        connection.execute(
                () -> {
                    if (current == flowCount && isAttached()) {
                        forwardCredit();
                    }
                });
    }

    private void respondToFlow() {
        echoPending = false;
        sendFlow(draining);
        draining = false;
    }

    /// @return whether the message was sent
    final boolean deliver(ClientConsumer from, long deliveryTag, Delivery delivery) {
        if (!isAttached() && !presettled) {
            from.settle(deliveryTag, false, isStream() ? Settlement.ACK : Settlement.RELEASE);
            return false;
        }
        TransferPayload payload;
        try {
            payload = MessageExporter.encode(delivery, from.queue().type(), isJms);
        } catch (RuntimeException bug) {
            // The queue session would skip the rest of its batch.
            fail(ClientException.of(bug));
            return false;
        }
        if (payload.remaining() > maxMessageBytes) {
            fail(
                    new Amqp10Exception(
                            LinkError.MESSAGE_SIZE_EXCEEDED,
                            "Message of %d bytes exceeds the receiver's max-message-size of %d"
                                    .formatted(payload.remaining(), maxMessageBytes)));
            return false;
        }
        hasSentUnsettled |= !presettled;
        send(presettled ? null : from, deliveryTag, payload);
        return true;
    }

    final void onSourceEnded(ClientException reason) {
        fail(
                reason.kind() == Kind.NOT_FOUND
                        ? new Amqp10Exception(AmqpError.RESOURCE_DELETED, reason.getMessage())
                        : reason);
    }

    /// Lets a JMS consumer's next rejections reach `ActiveMQ.DLQ`, whichever protocol created the queue.
    final CompletableFuture<Void> prepareReject(ClientConsumer from) {
        rejections.keySet().removeIf(other -> other.unackedCount() == 0);
        return isJms
                ? connection
                        .jms()
                        .prepareReject(from.queue())
                        .thenAccept(prepared -> rejections.put(from, prepared))
                : CompletableFuture.completedFuture(null);
    }

    /// A JMS client releases only messages that the application has not seen. RabbitMQ's clients release a message to retry it, which must count towards the delivery limit.
    final Settlement toSettlement(ClientConsumer from, @Nullable Object outcome) {
        if (isStream()) {
            return Settlement.ACK;
        }
        return switch (outcome) {
            case Accepted _ -> Settlement.ACK;
            case Rejected _ -> rejections.getOrDefault(from, Settlement.REJECT);
            case Modified modified when modified.isUndeliverableHere() ->
                    rejections.getOrDefault(from, Settlement.REJECT);
            case Modified modified when !modified.isDeliveryFailed() -> Settlement.RETURN;
            case Released _ -> isJms ? Settlement.RELEASE : Settlement.RETURN;
            case null, default -> Settlement.REQUEUE;
        };
    }

    /// Drops the session's records of this link's deliveries.
    final void discardDeliveries() {
        session.window.discard(this);
        if (hasSentUnsettled) {
            session.unsettled.discard(this);
        }
    }
}
