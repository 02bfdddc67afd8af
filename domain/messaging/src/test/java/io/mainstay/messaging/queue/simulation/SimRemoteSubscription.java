package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;

import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// A consumer on a [SimRemoteNode]. It must never be cancelled unless its queue is deleted.
final class SimRemoteSubscription implements DeliveryListener {

    private static final long MS = 1_000_000;

    private final QueueWorkload workload;
    private final SimRemoteNode node;
    private final QueueView queue;
    private final RandomGenerator random;
    private final QueueSession session;
    private final QueueConsumer consumer;
    private final long reader;
    private final int prefetch;
    private final TreeSet<Long> unacked = new TreeSet<>();
    private final CountingWindow window = new CountingWindow();
    private boolean closed;

    /// Counts the capacity that is acquired and not yet used: at most that of one grant.
    private final class CountingWindow implements QueueSession.DeliveryWindow {
        private int acquired;

        @Override
        public boolean tryAcquire(int bytes) {
            require(++acquired <= 2, "%s has leaked capacity", SimRemoteSubscription.this);
            return true;
        }

        @Override
        public boolean hasCapacity() {
            return true;
        }

        @Override
        public void release(int bytes) {
            require(--acquired >= 0, "%s has used capacity twice", SimRemoteSubscription.this);
        }
    }

    SimRemoteSubscription(
            QueueWorkload workload, SimRemoteNode node, QueueView queue, RandomGenerator random) {
        this.workload = workload;
        this.node = node;
        this.queue = queue;
        this.random = random;
        this.session = node.open();
        this.reader = workload.newNumber();
        this.prefetch = workload.isHealed() ? 500 : 1 + random.nextInt(20);
        this.consumer =
                session.consume(
                        queue,
                        new ConsumerSpec(
                                "far-" + reader,
                                false,
                                false,
                                prefetch,
                                0,
                                window,
                                new StreamOffset.Next()),
                        this);
    }

    SimRemoteNode node() {
        return node;
    }

    boolean isClosed() {
        return closed;
    }

    private boolean isClosedOrDeleted() {
        return closed || workload.topology().isDeleted(queue.id());
    }

    void close() {
        closed = true;
        session.close();
    }

    @Override
    public void onSubscribed(QueueConsumer source) {}

    @Override
    public void onRejected(QueueConsumer source, MessagingError reason, String message) {
        require(isClosedOrDeleted(), "%s is refused: %s", this, message);
    }

    @Override
    public void onDelivery(QueueConsumer source, Delivery delivery) {
        window.release(delivery.message().bodyBytes());
        if (closed) {
            return;
        }
        long sequence = delivery.sequence();
        workload.remoteChecker().onDelivered(this, queue, delivery);
        workload.messageChecker().onRemoteDelivery(reader, queue, delivery);
        unacked.add(sequence);
        require(
                unacked.size() <= prefetch || node.wasRecentlyDisconnected(),
                "%s has %s in hand and wants %d at most",
                this,
                unacked,
                prefetch);
        workload.runAfter(random.nextInt(60) * MS, () -> settle(sequence));
    }

    private void settle(long sequence) {
        if (closed || !unacked.contains(sequence)) {
            return;
        }
        int chance = workload.isHealed() ? 0 : random.nextInt(100);
        if (chance < 80) {
            long first = chance < 15 ? unacked.first() : sequence;
            for (long one : unacked.subSet(first, true, sequence, true)) {
                workload.remoteChecker().onAcked(this, queue, one);
            }
            unacked.subSet(first, true, sequence, true).clear();
            consumer.settle(first, sequence, Settlement.ACK);
        } else if (chance < 88) {
            unacked.remove(sequence);
            workload.remoteChecker().onRequeued(queue, sequence);
            consumer.settle(sequence, sequence, Settlement.REQUEUE);
        } else if (chance < 92) {
            unacked.remove(sequence);
            // A reject is as final as an ack.
            workload.remoteChecker().onAcked(this, queue, sequence);
            consumer.settle(sequence, sequence, Settlement.REJECT);
        } else {
            // Keep the message unacked and decide again later.
            workload.runAfter(200 * MS, () -> settle(sequence));
        }
    }

    @Override
    public void onDeliveryBatchEnd() {}

    @Override
    public void onCancelled(QueueConsumer source, String reason) {
        require(isClosedOrDeleted(), "%s is cancelled: %s", this, reason);
    }

    @Override
    public void onAckTimeout(QueueConsumer source, long sequence, long timeoutMs) {}

    @Override
    public String toString() {
        return "consumer %d of %s at node %d".formatted(reader, queue.name(), node.id);
    }
}
