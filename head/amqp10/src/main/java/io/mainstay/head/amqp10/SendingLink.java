package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.TransferPayload;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A link on which the client receives, and the credit that it has granted.
abstract class SendingLink extends Amqp10Link {

    private int deliveryCount;
    private long credit;

    /// The link's deliveries and flows that wait in the [SessionWindow].
    int queuedFrames;

    SendingLink(Amqp10Session session, Attach request) {
        super(session, request);
    }

    final long credit() {
        return credit;
    }

    final void updateCredit(Flow flow) {
        if (flow.hasLinkCredit()) {
            credit =
                    SessionWindow.remaining(
                            flow.getLinkCredit(), flow.getDeliveryCount(), deliveryCount);
        }
    }

    /// Sends a message, even if the client has revoked its credit while it was on its way from the queue.
    ///
    /// @param from the consumer that settles `tag`; `null` to send the message settled
    final void send(@Nullable ClientConsumer from, long tag, TransferPayload payload) {
        deliveryCount++;
        credit = Math.max(0, credit - 1);
        session.window.send(this, from, tag, payload);
    }

    /// Reports the link's state.
    ///
    /// @param drained whether to use up the remaining credit first
    final void sendFlow(boolean drained) {
        if (drained) {
            deliveryCount += (int) credit;
            credit = 0;
        }
        if (isAttached()) {
            session.window.send(
                    this,
                    new Flow()
                            .setHandle(handle)
                            .setDeliveryCount(deliveryCount)
                            .setLinkCredit(credit)
                            .setDrain(drained));
        }
    }

    @Override
    final void onTransfer(Transfer transfer, ByteBuffer payload) throws ClientException {
        throw Amqp10Exception.illegalState("Transfer on a link on which the client receives");
    }
}
