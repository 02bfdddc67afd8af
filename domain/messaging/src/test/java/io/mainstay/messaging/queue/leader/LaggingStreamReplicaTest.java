package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.message.FieldTable;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Tests when a consumer may read a stream from the local replica, and when it is redirected to the
/// leader.
class LaggingStreamReplicaTest {

    private final FakeQueueGroup group =
            new FakeQueueGroup(false, new FieldTable(Map.of("x-queue-type", "stream")));

    private final StreamReplicaSession session =
            new StreamReplicaSession(group.dispatcher, Runnable::run);
    private final List<String> events = new ArrayList<>();

    private QueueConsumer read(StreamOffset from) {
        return session.read(
                group.queue,
                new ConsumerSpec("tag", false, false, 0, 0, null, from),
                new Listener());
    }

    private final class Listener implements DeliveryListener {
        @Override
        public void onSubscribed(QueueConsumer consumer) {
            events.add("subscribed");
        }

        @Override
        public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
            events.add("refused: " + reason);
        }

        @Override
        public void onDelivery(QueueConsumer consumer, Delivery delivery) {
            events.add("delivered");
        }

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onCancelled(QueueConsumer consumer, String reason) {
            events.add("cancelled");
        }

        @Override
        public void onQueueUnavailable(QueueConsumer consumer, String reason) {
            events.add("away");
        }

        @Override
        public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}
    }

    @Test
    void consumerStartsOnceReplicaHasEarlierConfirmedMessages() {
        group.dispatcher.onLeadershipLost();
        read(new StreamOffset.Next());
        group.advanceMs(5_000);
        assertThat(events).isEmpty();
        group.catchUp();
        assertThat(events).containsExactly("subscribed");
    }

    @Test
    void withoutLeaderFixedOffsetsStartAndTailOffsetsWait() {
        read(new StreamOffset.First());
        read(new StreamOffset.At(7));
        read(new StreamOffset.Last());
        group.failReads();
        assertThat(events).containsExactly("subscribed", "subscribed");
        group.advanceMs(10);
        group.catchUp();
        assertThat(events).hasSize(3).containsOnly("subscribed");
    }

    @Test
    void consumersOfLaggingReplicaMoveToLeader() {
        read(new StreamOffset.First());
        group.catchUp();
        group.advanceMs(1_010);
        read(new StreamOffset.First());
        group.advanceMs(20_010);
        assertThat(events).containsExactly("subscribed", "away", "refused: INACCESSIBLE");
        read(new StreamOffset.First());
        assertThat(events).hasSize(4).endsWith("refused: INACCESSIBLE");

        group.advanceMs(1_010);
        group.catchUp();
        read(new StreamOffset.First());
        group.catchUp();
        assertThat(events).hasSize(5).endsWith("subscribed");
    }

    @Test
    void permanentlyFencedReplicaServesNoReads() {
        read(new StreamOffset.First());
        group.catchUp();
        group.fence();
        group.fencePermanently();
        group.advanceMs(10);
        assertThat(events).containsExactly("subscribed", "away");
        read(new StreamOffset.First());
        assertThat(events).endsWith("refused: INACCESSIBLE");
    }

    @Test
    void consumersOnFollowerAreCancelledWhenStreamIsDeleted() {
        group.dispatcher.onLeadershipLost();
        read(new StreamOffset.First());
        group.catchUp();
        group.dispatcher.queues().onTopologyChanged(List.of(), List.of(group.queue.id()));
        assertThat(events).containsExactly("subscribed", "cancelled");
    }

    @Test
    void consumerCancelledWhileWaitingDoesNotStart() {
        read(new StreamOffset.Next()).cancel(() -> events.add("cancel-ok"));
        group.catchUp();
        group.advanceMs(30_000);
        assertThat(events).containsExactly("cancel-ok");
    }
}
