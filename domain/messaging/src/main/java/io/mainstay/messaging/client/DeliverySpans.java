package io.mainstay.messaging.client;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.MessageSpan;
import io.mainstay.messaging.api.MessageSpan.Outcome;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;

import org.agrona.collections.Long2ObjectHashMap;

/// Tracks the tracing spans of a channel's unacked deliveries by delivery tag. Confined to the
/// event loop.
public final class DeliverySpans {

    private final MessageSpanFactory traces;
    private final Long2ObjectHashMap<MessageSpan> unsettled = new Long2ObjectHashMap<>();

    public DeliverySpans(MessageSpanFactory traces) {
        this.traces = traces;
    }

    /// @param method see [MessageSpanFactory#startDelivery]
    /// @param autoAck whether the delivery is already settled
    public void onDelivered(
            QueueView queue, Delivery delivery, String method, long tag, boolean autoAck) {
        MessageSpan span = traces.startDelivery(queue, delivery, method, tag);
        if (span == null) {
            return;
        }
        if (autoAck) {
            span.end(Outcome.AUTO_ACKED);
        } else {
            unsettled.put(tag, span);
        }
    }

    public void onSettled(long tag, Settlement settlement) {
        MessageSpan span = unsettled.remove(tag);
        if (span != null) {
            span.end(
                    switch (settlement) {
                        case ACK -> Outcome.ACKED;
                        case REQUEUE, RELEASE, RETURN -> Outcome.REQUEUED;
                        case REJECT, REJECT_JMS -> Outcome.REJECTED;
                    });
        }
    }

    /// Ends all open spans as requeued.
    public void onChannelClosed() {
        unsettled.values().forEach(span -> span.end(Outcome.REQUEUED));
        unsettled.clear();
    }
}
