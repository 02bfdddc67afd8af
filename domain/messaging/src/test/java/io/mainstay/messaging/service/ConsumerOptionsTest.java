package io.mainstay.messaging.service;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;
import static io.mainstay.messaging.topology.TopologyFixture.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// Tests credit, selectors, groups and browsers from a node that does not lead the queue.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsumerOptionsTest {
    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private MessagingTestCluster nodes;
    private MessagingTestNode node;
    private QueueSession session;
    private int leader = 1;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        nodes = new MessagingTestCluster(directory);
        nodes.promoteAllToVoters();
        node = nodes.node(3);
        session = node.messaging.openSession(eventLoop, "client");
    }

    @AfterAll
    void close() throws Exception {
        nodes.close();
        eventLoop.shutdown();
    }

    @Test
    void consumerTakesNoMoreThanItsCredit() throws Exception {
        QueueView queue = fill(node.declare("credit"), 5, _ -> FieldTable.EMPTY);
        Receiver first = new Receiver(queue, "", false);
        assertThat(first.drain(1)).containsExactly(0);
        assertThat(new Receiver(queue, "", false).drain(9)).containsExactly(1, 2, 3, 4);
        fill(queue, 1, _ -> FieldTable.EMPTY);
        assertThat(first.drain(9)).containsExactly(0);
    }

    @Test
    void selectorFindsMessagesBehindABacklogAndLeavesTheRestUntouched() throws Exception {
        QueueView queue = fill(node.declare("backlog"), 30_000, n -> table("n", n));
        Receiver selective = new Receiver(queue, "n = 1 OR n > 29997", false);
        assertThat(selective.drain(2)).containsExactly(1, 29_998);
        Receiver plain = new Receiver(queue, "", false);
        assertThat(plain.drain(2)).containsExactly(0, 2);
        assertThat(plain.last.redelivered()).isFalse();
        changeLeader();
        selective.settle(1, Settlement.REQUEUE);
        assertThat(selective.drain(9)).containsExactly(1, 29_999);
    }

    @Test
    void streamHonoursCreditAndSelector() throws Exception {
        QueueView stream = node.declare("stream", table("x-queue-type", "stream"));
        assertThat(new Receiver(stream, "", false).drain(1)).isEmpty();
        fill(stream, 2_000, n -> table("n", n));
        await().untilAsserted(
                        () -> {
                            Receiver reader = new Receiver(stream, "n % 900 = 0", false);
                            assertThat(reader.drain(1)).containsExactly(0);
                            assertThat(reader.drain(9)).containsExactly(900, 1_800);
                        });
    }

    @Test
    void releaseIsNeitherCountedNorMarked() throws Exception {
        Receiver receiver =
                new Receiver(fill(node.declare("release"), 1, _ -> FieldTable.EMPTY), "", false);
        receiver.drain(1);
        List<String> seen = new ArrayList<>();
        for (Settlement settlement :
                List.of(Settlement.RELEASE, Settlement.REQUEUE, Settlement.RELEASE)) {
            receiver.settle(0, settlement);
            assertThat(receiver.drain(1)).containsExactly(0);
            seen.add(receiver.last.redelivered() + " " + receiver.last.returns());
        }
        assertThat(seen).containsExactly("false 0", "true 1", "true 1");
    }

    @Test
    void groupStaysWithItsConsumerAcrossAFailoverUntilItsMessagesAreSettled() throws Exception {
        QueueView queue =
                fill(node.declare("groups"), 6, n -> table(MessageHeaders.GROUP_ID, "g" + n % 2));
        Receiver first = new Receiver(queue, "", false);
        Receiver second = new Receiver(queue, "", false);
        assertThat(first.drain(1)).containsExactly(0);
        assertThat(second.drain(2)).containsExactly(1, 3);
        changeLeader();
        assertThat(second.drain(9)).containsExactly(5);
        first.cancel();
        assertThat(second.drain(9)).isEmpty();
        first.settle(0, Settlement.RELEASE);
        assertThat(second.drain(9)).containsExactly(0, 2, 4);
    }

    @Test
    void browserResumesAfterAFailoverAndTakesNothing() throws Exception {
        QueueView queue = fill(node.declare("browse"), 5, n -> table("n", n));
        Receiver browser = new Receiver(queue, "n <> 3", true);
        assertThat(browser.drain(2)).containsExactly(0, 1);
        changeLeader();
        assertThat(browser.drain(9)).containsExactly(2, 4);
        assertThat(new Receiver(queue, "", false).drain(9)).hasSize(5);
    }

    @Test
    void otherConsumersStandByForASingleActiveOne() throws Exception {
        QueueView queue = fill(node.declare("single"), 2, _ -> FieldTable.EMPTY);
        Receiver other = new Receiver(queue, "", false);
        Receiver active = new Receiver(queue, new ConsumerOptions(true, "", true, false, true));
        assertThat(active.drain(1)).containsExactly(0);
        assertThat(other.drain(9)).isEmpty();
        active.cancel();
        assertThat(other.drain(9)).isEmpty();
        active.settle(0, Settlement.ACK);
        assertThat(other.drain(9)).containsExactly(1);
    }

    @Test
    void scheduledMessagesPassTheFiltersOfTheirExchangesBindings() throws Exception {
        QueueView queue = node.declare("scheduled");
        assertThat(bind(queue, table(MessageSelector.BINDING_ARGUMENT, "n >")))
                .isInstanceOf(Result.Rejected.class);
        bind(
                queue,
                table(MessageSelector.BINDING_ARGUMENT, "n > 0 AND JMSDeliveryMode = 'PERSISTENT'")
                        .with(MessageSelector.NO_LOCAL_ARGUMENT, "c1"));
        node.messaging.topology().change(ScheduledDelivery.declaration(VHOST)).get();
        fill(
                ScheduledDelivery.queue(node.messaging.topologyView().vhost(VHOST)),
                3,
                n -> table("n", n).with("x-delay", 20).with(MessageHeaders.ORIGIN, "c" + n));
        Receiver receiver = new Receiver(queue, "", false);
        assertThat(await().until(() -> receiver.drain(9), found -> !found.isEmpty()))
                .containsExactly(2);
    }

    @Test
    void fullTargetAbortsTheWholeTransaction() throws Exception {
        QueueView input = fill(node.declare("input"), 1, _ -> FieldTable.EMPTY);
        QueueView output =
                node.declare(
                        "output", table("x-max-length", 1).with("x-overflow", "reject-publish"));
        Receiver receiver = new Receiver(input, "", false);
        receiver.drain(1);
        var publish =
                new Transaction.PendingPublish(
                        new ComposedMessage(
                                "", "output", MessageProperties.NONE, new byte[4], -1, null),
                        List.of(output));
        var ack = new Transaction.PendingSettlement(input, receiver.consumer, 0, Settlement.ACK);
        boolean committed =
                this.<Boolean>call(
                        done ->
                                session.commit(
                                        new Transaction(List.of(publish, publish), List.of(ack)),
                                        done));
        assertThat(committed).isFalse();
        assertThat(receiver.drain(1)).containsExactly(0);
        assertThat(new Receiver(output, "", false).drain(9)).isEmpty();
    }

    private Result<TopologyUpdate> bind(QueueView queue, FieldTable arguments) throws Exception {
        return node.messaging
                .topology()
                .change(
                        new TopologyChange.Bind(
                                VHOST, "amq.direct", queue.name(), false, "key", arguments))
                .get();
    }

    private void changeLeader() {
        leader = 3 - leader;
        nodes.transferLeadershipTo(leader);
    }

    private QueueView fill(QueueView queue, int count, IntFunction<FieldTable> headers) {
        eventLoop.execute(
                () -> {
                    for (int n = 0; n < count; n++) {
                        MessageProperties properties =
                                MessageProperties.NONE
                                        .withDeliveryMode(2)
                                        .withHeaders(headers.apply(n));
                        session.publish(
                                new ComposedMessage(
                                        "amq.direct",
                                        "key",
                                        properties,
                                        ByteBuffer.allocate(400).putInt(n).array(),
                                        -1,
                                        null),
                                List.of(queue),
                                (_, _) -> {},
                                n);
                    }
                    session.flush();
                });
        return queue;
    }

    private <T> T call(Consumer<Consumer<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        eventLoop.execute(() -> request.accept(result::complete));
        return result.orTimeout(15, TimeUnit.SECONDS).join();
    }

    private final class Receiver implements DeliveryListener {
        private final QueueConsumer consumer;
        private final List<Integer> received = new ArrayList<>();
        private Delivery last;

        Receiver(QueueView queue, String selector, boolean browsing) {
            this(queue, new ConsumerOptions(true, selector, true, browsing));
        }

        Receiver(QueueView queue, ConsumerOptions options) {
            ConsumerSpec spec =
                    new ConsumerSpec(
                            "tag", false, false, 0, 0, null, new StreamOffset.First(), options);
            consumer = call(done -> done.accept(session.consume(queue, spec, this)));
        }

        List<Integer> drain(int credit) {
            return call(
                    done ->
                            consumer.setCredit(
                                    credit,
                                    () -> {
                                        done.accept(List.copyOf(received));
                                        received.clear();
                                    }));
        }

        void settle(long sequence, Settlement settlement) {
            eventLoop.execute(() -> consumer.settle(sequence, sequence, settlement));
        }

        void cancel() {
            call(done -> consumer.cancel(() -> done.accept(true)));
        }

        @Override
        public void onDelivery(QueueConsumer source, Delivery delivery) {
            last = delivery;
            received.add(delivery.message().body().getInt());
        }

        @Override
        public void onSubscribed(QueueConsumer source) {}

        @Override
        public void onRejected(QueueConsumer source, MessagingError reason, String message) {}

        @Override
        public void onCancelled(QueueConsumer source, String reason) {}

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onAckTimeout(QueueConsumer source, long sequence, long timeoutMs) {}
    }
}
