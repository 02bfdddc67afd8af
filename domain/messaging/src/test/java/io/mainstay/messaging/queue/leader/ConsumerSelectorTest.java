package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;
import io.mainstay.messaging.api.QueueSession.StreamOffset;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/// Tests which consumer is served next, and how many consumers are checked to find it.
class ConsumerSelectorTest {

    private static final DeliveryListener NO_OP_LISTENER =
            new DeliveryListener() {
                @Override
                public void onSubscribed(QueueConsumer consumer) {}

                @Override
                public void onRejected(
                        QueueConsumer consumer, MessagingError reason, String message) {}

                @Override
                public void onDelivery(QueueConsumer consumer, Delivery delivery) {}

                @Override
                public void onDeliveryBatchEnd() {}

                @Override
                public void onCancelled(QueueConsumer consumer, String reason) {}

                @Override
                public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}
            };

    private final FakeQueueGroup group = new FakeQueueGroup();
    private final SessionOutbox outbox = new SessionOutbox(Runnable::run);
    private final ConsumerSelector consumers = new ConsumerSelector();
    private final List<FakeWindow> windows = new ArrayList<>();

    /// The number of capacity checks on all consumers.
    private int capacityChecks;

    /// A window with capacity for a number of deliveries.
    private final class FakeWindow implements DeliveryWindow {

        private int left;

        FakeWindow(int left) {
            this.left = left;
        }

        @Override
        public boolean hasCapacity() {
            return left > 0;
        }

        @Override
        public boolean tryAcquire(int bytes) {
            capacityChecks++;
            if (left == 0) {
                return false;
            }
            left--;
            return true;
        }

        @Override
        public void release(int bytes) {
            left++;
        }
    }

    private QueueConsumerState consumer(int priority, boolean exclusive, int capacity) {
        FakeWindow window = new FakeWindow(capacity);
        windows.add(window);
        ConsumerSpec spec =
                new ConsumerSpec(
                        "tag-" + windows.size(),
                        false,
                        exclusive,
                        0,
                        priority,
                        window,
                        new StreamOffset.Next());
        ConsumerHandle handle =
                new ConsumerHandle(
                        group.dispatcher, group.queue, spec, NO_OP_LISTENER, outbox, null);
        QueueConsumerState consumer = new QueueConsumerState(handle, spec, NO_OP_LISTENER, outbox);
        consumers.add(consumer);
        return consumer;
    }

    private QueueConsumerState consumer(int priority, int capacity) {
        return consumer(priority, false, capacity);
    }

    private void settle(QueueConsumerState consumer) {
        consumer.releaseCapacity(1);
        consumers.unpark(consumer);
    }

    @Test
    void equalPrioritiesAreServedRoundRobin() {
        QueueConsumerState a = consumer(0, 10);
        QueueConsumerState b = consumer(0, 10);
        QueueConsumerState c = consumer(0, 10);
        List<QueueConsumerState> served = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            served.add(consumers.acquireNext(1, false));
        }
        assertThat(served).containsExactly(a, b, c, a, b, c);
    }

    @Test
    void longestWaitingConsumerIsServedFirst() {
        QueueConsumerState a = consumer(0, 1);
        QueueConsumerState b = consumer(0, 1);
        assertThat(consumers.acquireNext(1, false)).isSameAs(a);
        assertThat(consumers.acquireNext(1, false)).isSameAs(b);
        assertThat(consumers.acquireNext(1, false)).isNull();
        settle(b);
        settle(a);
        assertThat(consumers.acquireNext(1, false)).isSameAs(a);
        assertThat(consumers.acquireNext(1, false)).isSameAs(b);
    }

    @Test
    void higherPriorityIsServedWhileItHasCapacity() {
        QueueConsumerState low = consumer(-1, 10);
        QueueConsumerState high = consumer(7, 2);
        assertThat(consumers.acquireNext(1, false)).isSameAs(high);
        assertThat(consumers.acquireNext(1, false)).isSameAs(high);
        assertThat(consumers.acquireNext(1, false)).isSameAs(low);
        settle(high);
        assertThat(consumers.acquireNext(1, false)).isSameAs(high);
        assertThat(consumers.acquireNext(1, false)).isSameAs(low);
    }

    @Test
    void blockedConsumersAreNotCheckedOnEachDelivery() {
        int many = 10_000;
        List<QueueConsumerState> full = new ArrayList<>();
        for (int i = 0; i < many; i++) {
            full.add(consumer(i % 3, 1));
        }
        for (int i = 0; i < many; i++) {
            assertThat(consumers.acquireNext(1, false)).isNotNull();
        }
        assertThat(consumers.acquireNext(1, false)).isNull();
        capacityChecks = 0;
        for (QueueConsumerState consumer : full) {
            settle(consumer);
            assertThat(consumers.acquireNext(1, false)).isSameAs(consumer);
            assertThat(consumers.acquireNext(1, false)).isNull();
        }
        assertThat(capacityChecks).isEqualTo(2 * many);
    }

    @Test
    void removedConsumerIsNotServed() {
        QueueConsumerState a = consumer(0, 1);
        QueueConsumerState b = consumer(0, 1);
        consumers.acquireNext(1, false);
        consumers.acquireNext(1, false);
        assertThat(consumers.acquireNext(1, false)).isNull();
        assertThat(consumers.remove(a)).isTrue();
        assertThat(consumers.remove(a)).isFalse();
        settle(a);
        assertThat(consumers.acquireNext(1, false)).isNull();
        assertThat(consumers.toList()).containsExactly(b);
    }

    @Test
    void singleActiveConsumerYieldsWhenRemovedOrOutrankedWithNoUnacked() {
        QueueConsumerState first = consumer(0, 10);
        QueueConsumerState second = consumer(0, 10);
        assertThat(consumers.acquireNext(1, true)).isSameAs(first);
        assertThat(consumers.acquireNext(1, true)).isSameAs(first);
        first.unackedCount = 1;
        QueueConsumerState urgent = consumer(1, 10);
        assertThat(consumers.acquireNext(1, true)).isNull();
        first.unackedCount = 0;
        assertThat(consumers.acquireNext(1, true)).isSameAs(urgent);
        consumers.remove(urgent);
        consumers.remove(first);
        assertThat(consumers.acquireNext(1, true)).isSameAs(second);
    }

    @Test
    void exclusiveConsumerIsReportedUntilRemoved() {
        assertThat(consumers.hasExclusive()).isFalse();
        QueueConsumerState alone = consumer(0, true, 1);
        assertThat(consumers.hasExclusive()).isTrue();
        consumers.remove(alone);
        assertThat(consumers.hasExclusive()).isFalse();
    }
}
