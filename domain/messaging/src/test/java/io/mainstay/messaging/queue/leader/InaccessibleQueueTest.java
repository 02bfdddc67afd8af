package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueSession.Transaction;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/// Tests requests to a queue whose raft group is out of service, in virtual time.
class InaccessibleQueueTest {

    private static final String DOWN = "queue 'orders' in vhost '/' is down or inaccessible";

    private final FakeQueueGroup group = new FakeQueueGroup();
    private final QueueSession session = group.open();
    private final List<String> events = new ArrayList<>();

    private QueueConsumer consume() {
        return consume(session, group);
    }

    private QueueConsumer consume(QueueSession session, FakeQueueGroup group) {
        return session.consume(
                group.queue,
                new ConsumerSpec("tag", false, false, 0, 0, null, new StreamOffset.Next()),
                new Listener());
    }

    private final class Listener implements DeliveryListener {
        @Override
        public void onSubscribed(QueueConsumer consumer) {
            events.add("subscribed");
        }

        @Override
        public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
            events.add("consume: " + reason + " " + message);
        }

        @Override
        public void onDelivery(QueueConsumer consumer, Delivery delivery) {
            events.add("delivered");
        }

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onCancelled(QueueConsumer consumer, String reason) {
            events.add("cancelled: " + reason);
        }

        @Override
        public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {
            events.add("timed out");
        }
    }

    private LocalQueueSession openWithConsumer(FakeQueueGroup autoDelete) {
        var served = (LocalQueueSession) autoDelete.openLeaderSession(1, Runnable::run);
        served.consume(
                autoDelete.queue,
                new ConsumerSpec("tag", false, false, 0, 0, null, new StreamOffset.Next()),
                new Listener());
        return served;
    }

    @Test
    void autoDeleteWaitsForAConsumerWhoseNodeIsOutOfContact() {
        FakeQueueGroup autoDelete = new FakeQueueGroup(true);
        openWithConsumer(autoDelete).abandon(true);
        autoDelete.advanceMs(30_000);
        openWithConsumer(autoDelete).close(() -> {});
        autoDelete.advanceMs(29_000);
        assertThat(autoDelete.pendingDeletions).isEmpty();

        autoDelete.advanceMs(3_000);
        assertThat(autoDelete.pendingDeletions).hasSize(1);
    }

    @Test
    void autoDeleteDoesNotWaitForANodeThatIsDown() {
        FakeQueueGroup autoDelete = new FakeQueueGroup(true);
        openWithConsumer(autoDelete).abandon(false);
        assertThat(autoDelete.pendingDeletions).hasSize(1);
    }

    private void sendAllRequests() {
        consume();
        session.get(group.queue, false, outcome -> events.add("get: " + outcome));
        session.peek(
                group.queue,
                1,
                1,
                found -> events.add("peek: " + found),
                rejection -> events.add("peek: " + rejection));
        session.inspect(
                group.queue,
                stats -> events.add("inspect: " + stats),
                rejection -> events.add("inspect: " + rejection));
        session.purge(group.queue, outcome -> events.add("purge: " + outcome));
        session.delete(group.queue, false, false, outcome -> events.add("delete: " + outcome));
        var one =
                new Transaction.PendingSettlement(
                        group.queue, null, 0, QueueSession.Settlement.ACK);
        session.commit(
                new Transaction(List.of(), List.of(one)), done -> events.add("commit: " + done));
    }

    private void assertAllRejected() {
        assertThat(events).hasSize(7);
        assertThat(events.getLast()).isEqualTo("commit: false");
        assertThat(events.subList(0, 6))
                .allSatisfy(each -> assertThat(each).contains("INACCESSIBLE").contains(DOWN));
    }

    @Test
    void consumersAreCancelledImmediately() {
        consume();
        group.fence();
        assertThat(events).hasSize(2).first().isEqualTo("subscribed");
        assertThat(events.getLast()).startsWith("cancelled: " + DOWN);
    }

    @Test
    void requestsWaitForGroupToRecover() {
        group.fence();
        consume();
        session.get(group.queue, false, outcome -> events.add("get: " + outcome));
        group.advanceMs(9_000);
        assertThat(events).isEmpty();
        group.recover();
        assertThat(events).containsExactly("subscribed", "get: Empty[]");
        group.advanceMs(20_000);
        assertThat(events).hasSize(2);
    }

    @Test
    void requestsAreRejectedAfterTenSeconds() {
        group.fence();
        sendAllRequests();
        group.advanceMs(9_900);
        assertThat(events).isEmpty();
        group.advanceMs(200);
        assertAllRejected();
        // Later requests are rejected without waiting.
        events.clear();
        sendAllRequests();
        group.advanceMs(10);
        assertAllRejected();
    }

    @Test
    void requestsToPermanentlyFencedGroupDoNotWait() {
        group.fence();
        group.advanceMs(1_000);
        sendAllRequests();
        group.fencePermanently();
        group.advanceMs(10);
        assertAllRejected();
    }

    @Test
    void sessionClosesImmediatelyAndLeavesNoConsumer() {
        group.fence();
        consume();
        session.close(() -> events.add("closed"));
        group.advanceMs(10);
        assertThat(events).containsExactly("closed");
        group.recover();
        assertThat(events).containsExactly("closed");
        assertThat(group.dispatcher.stats(group.queue.id()).consumers()).isZero();
    }

    @Test
    void cancelCompletesIfGroupIsPermanentlyFencedDuringAutoDelete() {
        FakeQueueGroup group = new FakeQueueGroup(true);
        QueueConsumer consumer = consume(group.open(), group);
        consumer.cancel(() -> events.add("cancel-ok"));
        QueueSession other = group.open();
        assertThat(events).containsExactly("subscribed");
        assertThat(group.pendingDeletions).hasSize(1);
        group.fence();
        group.fencePermanently();
        group.pendingDeletions.getFirst().run();
        group.advanceMs(10);
        assertThat(events).containsExactly("subscribed", "cancel-ok");
        other.close(() -> events.add("closed"));
        group.advanceMs(10);
        assertThat(events).endsWith("closed");
    }

    @Test
    void closeCompletesIfGroupIsFencedDuringAutoDelete() {
        FakeQueueGroup group = new FakeQueueGroup(true);
        QueueSession session = group.open();
        consume(session, group);
        session.close(() -> events.add("closed"));
        assertThat(events).containsExactly("subscribed");
        group.fence();
        group.pendingDeletions.getFirst().run();
        group.advanceMs(10);
        assertThat(events).containsExactly("subscribed", "closed");
    }

    @Test
    void subscriptionCancelledWhileWaitingDoesNotStart() {
        group.fence();
        consume().cancel(() -> events.add("cancel-ok"));
        group.advanceMs(10);
        assertThat(events).containsExactly("cancel-ok");
        group.recover();
        assertThat(events).containsExactly("cancel-ok");
        assertThat(group.dispatcher.stats(group.queue.id()).consumers()).isZero();
    }
}
