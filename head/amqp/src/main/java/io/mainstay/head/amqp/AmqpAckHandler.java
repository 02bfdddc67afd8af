package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.ProtocolCounters;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.ChannelWindow;
import io.mainstay.messaging.client.DeliverySpans;
import io.mainstay.messaging.client.SingleWriterCounter;
import io.mainstay.messaging.client.UnackedDeliveryTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Assigns the delivery tags of one channel and handles ack, nack, reject and recover. Confined to
/// the event loop, except for [#unackedCount] and [#ackedCount].
final class AmqpAckHandler {

    private final AmqpChannel channel;
    private final TransactionMethods transactions;
    final ProtocolCounters counters;
    final ChannelWindow window;
    private final UnackedDeliveryTable table = new UnackedDeliveryTable();
    private final SingleWriterCounter unacked = new SingleWriterCounter();
    private final SingleWriterCounter acked = new SingleWriterCounter();
    private final Set<ChannelConsumer> affectedConsumers = new LinkedHashSet<>();

    /// Messages fetched with `basic.get` that are settled in one batch, by queue id.
    private final Map<Long, GetBatch> getBatches = new LinkedHashMap<>();

    private record GetBatch(QueueView queue, List<Long> sequences) {}

    /// `null` if tracing is disabled.
    private final @Nullable DeliverySpans spans;

    /// The stream of a delivery that was rejected or requeued instead of acked.
    private @Nullable QueueView nackedStream;

    AmqpAckHandler(AmqpChannel channel, TransactionMethods transactions) {
        this.channel = channel;
        this.transactions = transactions;
        this.window = channel.connection().client().newChannelWindow();
        this.counters =
                channel.connection().shared().messaging().traffic().of(MessagingProtocol.AMQP091);
        MessageSpanFactory traces = channel.connection().shared().messaging().tracer();
        this.spans = traces == null ? null : new DeliverySpans(traces);
    }

    /// Starts the span of an outgoing delivery.
    ///
    /// @param method see [MessageSpanFactory#startDelivery]
    /// @param autoAck whether the delivery is already settled
    void traceDelivery(
            QueueView queue, Delivery delivery, String method, long tag, boolean autoAck) {
        if (spans != null) {
            spans.onDelivered(queue, delivery, method, tag, autoAck);
        }
    }

    /// Counts a settlement that has taken effect, and ends the delivery's span.
    void recordSettlement(long tag, Object source, Settlement settlement) {
        if (source instanceof QueueView) {
            window.countFetched(-1);
        }
        if (settlement == Settlement.ACK) {
            counters.recordAcks(
                    source instanceof ChannelConsumer consumer
                            ? consumer.queue()
                            : (QueueView) source,
                    1);
        }
        if (spans != null) {
            spans.onSettled(tag, settlement);
        }
    }

    /// Ends the open spans when the channel closes.
    void close() {
        if (spans != null) {
            spans.onChannelClosed();
        }
    }

    /// Registers a delivery that the client must settle and returns its tag.
    long addUnacked(Object source, long sequence) {
        if (source instanceof QueueView) {
            window.countFetched(1);
        }
        long tag = table.add(source, sequence);
        unacked.set(table.count());
        return tag;
    }

    /// Returns a tag for a delivery that is already settled.
    long nextAutoAckTag() {
        return table.skipTag();
    }

    void ack(long tag, boolean multiple) throws AmqpException {
        int before = table.count();
        settle(tag, multiple, Settlement.ACK);
        acked.add(before - table.count());
    }

    /// On a stream, a nack only frees prefetch capacity, as in RabbitMQ 4. A stream retains
    /// delivered messages and never redelivers to the same reader.
    void nack(long tag, boolean multiple, boolean requeue) throws AmqpException {
        settle(tag, multiple, requeue ? Settlement.REQUEUE : Settlement.REJECT);
    }

    /// @param sendOk whether the client waits for recover-ok
    void recover(boolean requeue, boolean sendOk) throws AmqpException {
        if (!requeue) {
            throw new AmqpException(ReplyCode.NOT_IMPLEMENTED, "requeue=false");
        }
        nackedStream = null;
        requeueAll();
        QueueView stream = nackedStream;
        if (stream != null && channel.connection().vhost().queue(stream.name()) != null) {
            throw AmqpErrors.INSTANCE.unsupportedByStreams("basic.recover", stream);
        }
        if (sendOk) {
            channel.out().emptyMethod(channel.number(), MethodId.BASIC_RECOVER_OK);
        }
    }

    private void settle(long tag, boolean multiple, Settlement settlement) throws AmqpException {
        if (transactions.isSelected()) {
            transactions.checkCapacity();
            remove(
                    tag,
                    multiple,
                    (removedTag, source, sequence) -> {
                        Settlement effective = settlement;
                        if (source instanceof ChannelConsumer consumer) {
                            consumer.markUnordered();
                            effective = isStreamConsumer(consumer) ? Settlement.ACK : settlement;
                        }
                        transactions.buffer(removedTag, source, sequence, effective);
                    });
            unacked.set(table.count());
        } else {
            settleNow(tag, multiple, settlement);
        }
    }

    private void settleNow(long tag, boolean multiple, Settlement settlement) throws AmqpException {
        remove(
                tag,
                multiple,
                (removedTag, source, sequence) -> {
                    recordSettlement(removedTag, source, settlement);
                    addToBatch(source, sequence, settlement);
                });
        unacked.set(table.count());
        boolean hasWaiters = false;
        for (ChannelConsumer consumer : affectedConsumers) {
            hasWaiters |= consumer.releaseWindow();
        }
        if (hasWaiters) {
            // Wake the consumers before the queues see the settlement. Otherwise the settled
            // consumer would always take the freed capacity first.
            channel.onWindowOpened();
        }
        for (ChannelConsumer consumer : affectedConsumers) {
            consumer.flushSettleBatch(settlement);
        }
        affectedConsumers.clear();
        for (GetBatch batch : getBatches.values()) {
            channel.connection()
                    .session()
                    .settleFetched(
                            batch.queue,
                            batch.sequences.stream().mapToLong(Long::longValue).toArray(),
                            settlement);
        }
        getBatches.clear();
    }

    private void remove(long tag, boolean multiple, UnackedDeliveryTable.RemovalListener listener)
            throws AmqpException {
        if (!table.remove(tag, multiple, listener)) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "unknown delivery tag " + Long.toUnsignedString(tag));
        }
    }

    private void addToBatch(Object source, long sequence, Settlement settlement) {
        recordStreamNack(source, settlement);
        if (source instanceof ChannelConsumer consumer) {
            consumer.addToSettleBatch(sequence);
            affectedConsumers.add(consumer);
        } else if (source instanceof QueueView queue) {
            getBatches
                    .computeIfAbsent(queue.id(), id -> new GetBatch(queue, new ArrayList<>()))
                    .sequences
                    .add(sequence);
        }
    }

    private void recordStreamNack(Object source, Settlement settlement) {
        if (settlement != Settlement.ACK
                && source instanceof ChannelConsumer consumer
                && isStreamConsumer(consumer)) {
            nackedStream = consumer.queue();
        }
    }

    private static boolean isStreamConsumer(ChannelConsumer consumer) {
        return consumer.queue().type() == QueueView.Type.STREAM;
    }

    /// Requeues all unacked deliveries.
    void requeueAll() {
        try {
            settleNow(0, true, Settlement.REQUEUE);
        } catch (AmqpException e) {
            throw new IllegalStateException(
                    "Requeueing all deliveries failed with an unknown delivery tag", e);
        }
    }

    /// Makes a delivery unacked again after a transaction rollback. Restore the most recent one
    /// first.
    void restore(long tag, Object source, long sequence) {
        table.restore(tag, source, sequence);
        unacked.set(table.count());
    }

    boolean hasFetched(long queue, long sequence) {
        return table.hasFetched(queue, sequence);
    }

    long unackedCount() {
        return unacked.get();
    }

    long ackedCount() {
        return acked.get();
    }
}
