package io.mainstay.head.amqp10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.head.amqp10.message.MessageSections;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A link on which the client sends: grants credit, and assembles messages from transfers.
abstract class ReceivingLink extends Amqp10Link {

    private static final int CREDIT = 1024;

    /// @param settled whether the client expects no outcome
    /// @param transaction the state that names the delivery's transaction, if it has one
    record Incoming(long id, boolean settled, @Nullable TransactionalState transaction) {}

    private final int maxMessageBytes;
    private int deliveryCount;

    /// The deliveries that the client may still send. Revoking credit does not lower it, because they may be in flight.
    private int allowance;

    private @Nullable Incoming current;
    private @Nullable PartialMessage parts;

    ReceivingLink(Amqp10Session session, Attach request, int maxMessageBytes) {
        super(session, request);
        this.maxMessageBytes = maxMessageBytes;
        this.deliveryCount = (int) request.getInitialDeliveryCount();
    }

    /// Eventually calls [#settle] or [#reject]. An exception rejects the delivery.
    abstract void onMessage(Incoming delivery, MessageSections message) throws ClientException;

    /// Whether the link gets no credit for now.
    boolean isBlocked() {
        return false;
    }

    final void acceptTarget(Terminus target, @Nullable Map<Symbol, Object> properties) {
        accept(
                attach ->
                        attach.setTarget(target)
                                .setMaxMessageSize(maxMessageBytes)
                                .setProperties(properties));
        grantCredit();
    }

    final void grantCredit() {
        int credit = isBlocked() ? 0 : CREDIT;
        allowance = Math.max(allowance, credit);
        session.window.writeFlow(
                new Flow().setHandle(handle).setDeliveryCount(deliveryCount).setLinkCredit(credit));
    }

    @Override
    final void onFlow(Flow flow) {
        if (flow.getEcho()) {
            grantCredit();
        }
    }

    @Override
    final void onTransfer(Transfer transfer, ByteBuffer payload) throws ClientException {
        if (isAttached()) {
            attempt(() -> receive(transfer, payload));
        }
        if (!isAttached()) {
            connection.transactions.doom(
                    transfer.getState(), "a message was sent on a link that has failed");
        }
    }

    private void receive(Transfer transfer, ByteBuffer payload) throws ClientException {
        Incoming delivery = merge(transfer);
        current = delivery;
        if (transfer.getAborted()) {
            finishDelivery();
            return;
        }
        if (payload.remaining() > maxMessageBytes - (parts == null ? 0 : parts.size())) {
            throw new Amqp10Exception(
                    LinkError.MESSAGE_SIZE_EXCEEDED,
                    "Message exceeds the link's max-message-size of %d bytes"
                            .formatted(maxMessageBytes));
        }
        if (transfer.getMore() && parts == null) {
            parts = new PartialMessage();
        }
        if (parts != null) {
            connection.reservePartial(payload.remaining());
            parts.append(payload);
        }
        if (!transfer.getMore()) {
            ByteBuffer message = parts == null ? payload : parts.join();
            finishDelivery();
            handle(delivery, () -> onMessage(delivery, MessageSections.parse(message)));
        }
    }

    /// Returns the current delivery with what this frame adds, or starts a new one.
    private Incoming merge(Transfer transfer) throws ClientException {
        if (transfer.getMessageFormat() != 0 || transfer.getResume()) {
            throw new ClientException(
                    Kind.UNSUPPORTED,
                    "A transfer must have message-format 0, and must not resume a delivery");
        }
        TransactionalState transaction = null;
        if (transfer.getState() instanceof TransactionalState state) {
            connection.transactions.require(state.getTxnId());
            transaction = state.setOutcome(Accepted.getInstance());
        }
        if (current != null
                && (!transfer.hasDeliveryId() || transfer.getDeliveryId() == current.id())) {
            return new Incoming(
                    current.id(),
                    current.settled() || transfer.getSettled(),
                    transaction == null ? current.transaction() : transaction);
        }
        if (current != null || !transfer.hasDeliveryId()) {
            throw Amqp10Exception.invalidField(
                    "A transfer has no delivery-id, or interrupts another delivery");
        }
        if (allowance == 0) {
            throw new Amqp10Exception(
                    LinkError.TRANSFER_LIMIT_EXCEEDED, "Message was sent without link credit");
        }
        return new Incoming(transfer.getDeliveryId(), transfer.getSettled(), transaction);
    }

    private void finishDelivery() {
        dropParts();
        deliveryCount++;
        if (--allowance <= CREDIT / 2 && !isBlocked()) {
            grantCredit();
        }
    }

    final void dropParts() {
        connection.releasePartial(parts == null ? 0 : parts.size());
        parts = null;
        current = null;
    }

    /// Runs a request whose refusal rejects the delivery.
    final void handle(Incoming delivery, Request request) {
        try {
            request.run();
        } catch (ClientException error) {
            reject(delivery, error);
        }
    }

    final void settle(Incoming delivery, DeliveryState outcome) {
        if (!delivery.settled()) {
            session.writeOutcome(
                    delivery.id(),
                    delivery.transaction() instanceof TransactionalState state
                            ? state.setOutcome((Outcome) outcome)
                            : outcome);
        }
    }

    /// Reports an error as the outcome, or by ending the link if the client expects no outcome. A transaction can then no longer commit, because its client may not wait for outcomes.
    final void reject(Incoming delivery, ClientException error) {
        ErrorCondition condition = Amqp10Exception.toCondition(error);
        connection.transactions.doom(delivery.transaction(), condition.getDescription());
        if (delivery.settled()) {
            fail(error);
        } else {
            connection.traffic().onError();
            settle(delivery, new Rejected(condition));
        }
    }

    @Override
    CompletableFuture<Void> release(Ending ending) {
        if (current != null) {
            connection.transactions.doom(current.transaction(), "a message is incomplete");
        }
        dropParts();
        return completedFuture(null);
    }
}
