package io.mainstay.messaging.api;

import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.TrafficCounters.Counter;

import java.util.concurrent.atomic.LongAdder;

/// Counts the messages that this node has exchanged with the clients of one protocol. Thread-safe.
public final class ProtocolCounters {
    /// The events that are counted by queue type.
    public enum ConsumerEvent {
        CONSUME_MANUAL_ACK,
        CONSUME_AUTO_ACK,
        GET_MANUAL_ACK,
        GET_AUTO_ACK,
        GET_EMPTY,
        REDELIVERED,
        ACKED
    }

    private static final int QUEUE_TYPES = QueueView.Type.values().length;

    private final LongAdder[] counts = TrafficCounters.newAdders(Counter.values().length);
    private final LongAdder[] events =
            TrafficCounters.newAdders(ConsumerEvent.values().length * QUEUE_TYPES);
    private final LongAdder[] sizes = TrafficCounters.newAdders(TrafficCounters.sizeBucketCount());
    private final LongAdder bytes = new LongAdder();

    public void add(Counter count, long delta) {
        counts[count.ordinal()].add(delta);
    }

    public long get(Counter count) {
        return counts[count.ordinal()].sum();
    }

    public long get(ConsumerEvent event, QueueView.Type type) {
        return adder(event, type).sum();
    }

    private LongAdder adder(ConsumerEvent event, QueueView.Type type) {
        return events[event.ordinal() * QUEUE_TYPES + type.ordinal()];
    }

    public void recordDelivery(QueueView queue, Delivery delivery, boolean autoAck) {
        record(
                autoAck ? ConsumerEvent.CONSUME_AUTO_ACK : ConsumerEvent.CONSUME_MANUAL_ACK,
                queue,
                delivery);
    }

    /// Records a delivery to a subscription that has no queue of its own.
    public void recordFanoutDelivery() {
        adder(ConsumerEvent.CONSUME_AUTO_ACK, QueueView.Type.CLASSIC).increment();
    }

    public void recordGet(QueueView queue, GetOutcome outcome, boolean autoAck) {
        if (outcome instanceof GetOutcome.Fetched fetched) {
            record(
                    autoAck ? ConsumerEvent.GET_AUTO_ACK : ConsumerEvent.GET_MANUAL_ACK,
                    queue,
                    fetched.delivery());
        } else if (outcome instanceof GetOutcome.Empty) {
            adder(ConsumerEvent.GET_EMPTY, queue.type()).increment();
        }
    }

    private void record(ConsumerEvent event, QueueView queue, Delivery delivery) {
        adder(event, queue.type()).increment();
        if (delivery.redelivered()) {
            adder(ConsumerEvent.REDELIVERED, queue.type()).increment();
        }
    }

    public void recordAcks(QueueView queue, int count) {
        adder(ConsumerEvent.ACKED, queue.type()).add(count);
    }

    void addSize(int bodyBytes) {
        sizes[TrafficCounters.sizeBucket(bodyBytes)].increment();
        bytes.add(bodyBytes);
    }

    /// @param delta the number of messages in each bucket
    /// @param bodyBytes their total body size
    public void addSizes(int[] delta, long bodyBytes) {
        for (int i = 0; i < delta.length; i++) {
            if (delta[i] > 0) {
                sizes[i].add(delta[i]);
            }
        }
        bytes.add(bodyBytes);
    }

    /// Returns the number of received messages in a size bucket.
    public long messagesInBucket(int bucket) {
        return sizes[bucket].sum();
    }

    /// Returns the total body size of all received messages.
    public long bytes() {
        return bytes.sum();
    }
}
