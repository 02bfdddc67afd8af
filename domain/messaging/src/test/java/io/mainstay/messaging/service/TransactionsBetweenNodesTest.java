package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Tests transactions of clients whose node does not lead the queues, or no longer leads them.
class TransactionsBetweenNodesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private MessagingTestCluster nodes;

    @BeforeEach
    void start() throws Exception {
        nodes = new MessagingTestCluster(directory);
    }

    @AfterEach
    void close() throws Exception {
        nodes.close();
        eventLoop.shutdown();
    }

    private <T> T callOnEventLoop(Consumer<Consumer<T>> call) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        eventLoop.execute(() -> call.accept(result::complete));
        return result.get(60, TimeUnit.SECONDS);
    }

    private static Transaction.PendingPublish published(QueueView queue, long number) {
        byte[] body = ByteBuffer.allocate(100).putLong(number).array();
        return new Transaction.PendingPublish(
                new ComposedMessage(
                        "",
                        queue.name(),
                        MessageProperties.NONE.withDeliveryMode(2),
                        body,
                        -1,
                        null),
                List.of(queue));
    }

    private static long number(Delivery delivery) {
        return delivery.message().body().getLong();
    }

    /// A queue can be visible on this node before its leader knows about it.
    @Test
    void messageCommittedAsSoonAsAQueueIsVisibleIsStored() throws Exception {
        nodes.promoteAllToVoters();
        nodes.transferLeadershipTo(2);
        MessagingTestNode here = nodes.node(1);
        QueueSession session = here.messaging.openSession(eventLoop, "client");
        List<String> empty = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            String name = "q-" + i;
            CompletableFuture<QueueView> declared = here.declareAsync(name, FieldTable.EMPTY);
            QueueView queue = here.awaitQueue(name);
            Transaction transaction = new Transaction(List.of(published(queue, i)), List.of());
            assertThat(this.<Boolean>callOnEventLoop(result -> session.commit(transaction, result)))
                    .isTrue();
            GetOutcome got = callOnEventLoop(result -> session.get(queue, true, result));
            if (!(got instanceof GetOutcome.Fetched)) {
                empty.add(name);
            }
            declared.get(60, TimeUnit.SECONDS);
        }
        assertThat(empty).as("queues without what was committed").isEmpty();
    }

    /// Repeatedly fetches a message and republishes it in a transaction.
    private final class RepublishingClient {
        final QueueSession session;
        final QueueView queue;
        final List<String> problems;
        volatile int passed;
        volatile boolean over;
        volatile boolean ended;

        RepublishingClient(QueueSession session, QueueView queue, List<String> problems) {
            this.session = session;
            this.queue = queue;
            this.problems = problems;
        }

        /// This and the following methods run on the event loop.
        void take() {
            if (over) {
                ended = true;
            } else {
                session.get(queue, false, this::taken);
            }
        }

        private void taken(GetOutcome outcome) {
            switch (outcome) {
                case GetOutcome.Fetched(Delivery delivery, long _) -> {
                    Transaction transaction =
                            new Transaction(
                                    List.of(published(queue, number(delivery))),
                                    List.of(
                                            new Transaction.PendingSettlement(
                                                    queue,
                                                    null,
                                                    delivery.sequence(),
                                                    Settlement.ACK)));
                    session.commit(transaction, this::committed);
                }
                case GetOutcome.Empty _ -> eventLoop.execute(this::take);
                case GetOutcome.Failed _, GetOutcome.TooLarge _ -> {
                    problems.add(outcome.toString());
                    ended = true;
                }
            }
        }

        private void committed(boolean done) {
            if (done) {
                passed++;
            } else {
                problems.add("a transaction failed");
            }
            take();
        }
    }

    /// The clients connected before the queue had a second replica.
    @Test
    void firstLeaderChangeIsTransparent() throws Exception {
        MessagingTestNode here = nodes.node(1);
        QueueView queue = here.declare("ring");
        List<String> problems = new CopyOnWriteArrayList<>();
        List<RepublishingClient> all = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            QueueSession session = here.messaging.openSession(eventLoop, "client-" + i);
            Transaction first = new Transaction(List.of(published(queue, i)), List.of());
            assertThat(this.<Boolean>callOnEventLoop(result -> session.commit(first, result)))
                    .isTrue();
            all.add(new RepublishingClient(session, queue, problems));
        }
        all.forEach(one -> eventLoop.execute(one::take));
        nodes.promoteAllToVoters();
        awaitProgress(all, problems);
        nodes.transferLeadershipTo(2);
        awaitProgress(all, problems);
        all.forEach(one -> one.over = true);
        await().atMost(TIMEOUT).until(() -> all.stream().allMatch(one -> one.ended));
        assertThat(problems).isEmpty();
        List<Long> left = new ArrayList<>();
        QueueSession reader = here.messaging.openSession(eventLoop, "reader");
        while (this.<GetOutcome>callOnEventLoop(result -> reader.get(queue, true, result))
                instanceof GetOutcome.Fetched got) {
            left.add(number(got.delivery()));
        }
        assertThat(left).hasSize(all.size()).doesNotHaveDuplicates();
    }

    /// Waits until every client has republished some more messages.
    private static void awaitProgress(List<RepublishingClient> all, List<String> problems) {
        List<Integer> enough = all.stream().map(one -> one.passed + 2).toList();
        await().atMost(TIMEOUT)
                .until(
                        () -> {
                            for (int i = 0; i < all.size(); i++) {
                                if (all.get(i).passed < enough.get(i)) {
                                    return !problems.isEmpty();
                                }
                            }
                            return true;
                        });
    }
}
