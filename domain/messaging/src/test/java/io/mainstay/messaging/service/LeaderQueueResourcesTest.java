package io.mainstay.messaging.service;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Tests a queue on its leader when the disk is slow, and the memory that it retains.
class LeaderQueueResourcesTest {

    @TempDir Path directory;

    private final Semaphore syncPermit = new Semaphore(1);
    private final Semaphore readPermit = new Semaphore(1);
    private final AtomicInteger reads = new AtomicInteger();
    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private SingleNodeMessaging broker;
    private QueueSession session;

    @BeforeEach
    void open() throws Exception {
        broker = new SingleNodeMessaging(directory, Duration.ofMinutes(30), this::gated);
        session = broker.messaging.openSession(eventLoop, "test");
        for (int i = 0; i < SYNCS_UNTIL_SLOW; i++) {
            broker.declare("sync" + i, true, Map.of());
        }
    }

    @AfterEach
    void close() throws Exception {
        broker.close();
        eventLoop.shutdown();
    }

    /// Evicts the messages stored so far from memory by writing as much data again.
    private void evictFromMemory() throws Exception {
        QueueView filler = broker.declare("filler", true, Map.of());
        for (int i = 0; i < 10; i++) {
            publish(8, 880_000, filler);
        }
    }

    /// Simulates a slow disk. On a fast disk the driver does small syncs inline, and everything
    /// waits for them.
    private static final long SYNC_MS = 5;

    /// The driver learns from this many syncs that the disk is slow. The start alone may have fewer.
    private static final int SYNCS_UNTIL_SLOW = 16;

    /// Wraps the journal so that syncs and reads block while the test holds their permit.
    private Journal gated(Journal real) {
        return (Journal)
                Proxy.newProxyInstance(
                        Journal.class.getClassLoader(),
                        new Class<?>[] {Journal.class},
                        (proxy, method, arguments) -> {
                            Semaphore gate =
                                    switch (method.getName()) {
                                        case "sync" -> syncPermit;
                                        case "read" -> readPermit;
                                        default -> new Semaphore(1);
                                    };
                            gate.acquire();
                            if (gate == syncPermit) {
                                Thread.sleep(SYNC_MS);
                            }
                            try {
                                reads.addAndGet(gate == readPermit ? 1 : 0);
                                return method.invoke(real, arguments);
                            } catch (InvocationTargetException e) {
                                throw Objects.requireNonNull(e.getCause());
                            } finally {
                                gate.release();
                            }
                        });
    }

    private <T> T callOnEventLoop(Consumer<Consumer<T>> call) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        eventLoop.execute(() -> call.accept(result::complete));
        return result.get(60, TimeUnit.SECONDS);
    }

    private static void await(String what, BooleanSupplier condition) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as(what).isLessThan(deadline);
            Thread.sleep(5);
        }
    }

    private QueueStats stats(QueueView queue) throws Exception {
        return callOnEventLoop(result -> session.inspect(queue, result, refused -> {}));
    }

    /// Publishes the messages together and waits for all confirms.
    private void publish(int count, int bytes, QueueView... targets) throws Exception {
        List<CompletableFuture<PublishOutcome>> responses = new ArrayList<>();
        for (int i = 0; i < count * targets.length; i++) {
            responses.add(new CompletableFuture<>());
        }
        eventLoop.execute(
                () -> {
                    for (int i = 0; i < responses.size(); i++) {
                        var response = responses.get(i);
                        session.publish(
                                message(bytes),
                                List.of(targets[i % targets.length]),
                                (sequence, outcome) -> response.complete(outcome),
                                0);
                    }
                    session.flush();
                });
        for (CompletableFuture<PublishOutcome> response : responses) {
            assertThat(response.get(60, TimeUnit.SECONDS)).isEqualTo(PublishOutcome.CONFIRMED);
        }
    }

    private static ComposedMessage message(int bytes) {
        byte[] body = "m".repeat(bytes).getBytes(StandardCharsets.UTF_8);
        return new ComposedMessage(
                "", "q", MessageProperties.NONE.withDeliveryMode(2), body, -1, null);
    }

    /// A consumer that retains its deliveries.
    private static final class RetainingConsumer implements DeliveryListener {
        final BlockingQueue<Delivery> came = new LinkedBlockingQueue<>();
        final CompletableFuture<QueueConsumer> subscribed = new CompletableFuture<>();
        final CompletableFuture<String> cancelled = new CompletableFuture<>();

        @Override
        public void onSubscribed(QueueConsumer consumer) {
            subscribed.complete(consumer);
        }

        @Override
        public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
            subscribed.completeExceptionally(new AssertionError(message));
        }

        @Override
        public void onDelivery(QueueConsumer consumer, Delivery delivery) {
            came.add(delivery);
        }

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onCancelled(QueueConsumer consumer, String reason) {
            cancelled.complete(reason);
        }

        @Override
        public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}

        Delivery next() throws InterruptedException {
            return Objects.requireNonNull(came.poll(60, TimeUnit.SECONDS), "nothing came");
        }
    }

    private RetainingConsumer consume(QueueView queue, int prefetch, int priority)
            throws Exception {
        RetainingConsumer taking = new RetainingConsumer();
        ConsumerSpec spec =
                new ConsumerSpec(
                        "t", false, false, prefetch, priority, null, new StreamOffset.Next());
        eventLoop.execute(() -> session.consume(queue, spec, taking));
        taking.subscribed.get(60, TimeUnit.SECONDS);
        return taking;
    }

    @Test
    void getCompletesIfTheMessageIsRemovedDuringTheRead() throws Exception {
        QueueView queue = broker.declare("q", true, Map.of());
        publish(1, 10, queue);
        evictFromMemory();
        readPermit.acquire();
        CompletableFuture<GetOutcome> got = new CompletableFuture<>();
        eventLoop.execute(() -> session.get(queue, true, got::complete));
        await("it is read", readPermit::hasQueuedThreads);
        QueueSession other = broker.messaging.openSession(eventLoop, "other");
        CountOutcome purged = callOnEventLoop(result -> other.purge(queue, result));
        assertThat(purged).isEqualTo(new CountOutcome.Done(1));
        assertThat(got.get(60, TimeUnit.SECONDS)).isInstanceOf(GetOutcome.Empty.class);
        readPermit.release();
    }

    @Test
    void backlogIsNotRereadForConsumersWithoutCapacity() throws Exception {
        QueueView queue = broker.declare("q", true, Map.of());
        // Each message is a separate batch.
        for (int i = 0; i < 30; i++) {
            publish(1, 10, queue);
        }
        evictFromMemory();
        RetainingConsumer taking = consume(queue, 1, 0);
        taking.next();
        reads.set(0);
        for (int i = 0; i < 20; i++) {
            publish(1, 10, queue);
            stats(queue);
        }
        // Read-ahead may still be in progress at the start.
        assertThat(reads).hasValueLessThan(40);
    }

    @Test
    void messagesWaitingForAConsumerRetainNoOtherMemory() throws Exception {
        QueueView queue = broker.declare("q", true, Map.of());
        QueueView other = broker.declare("other", true, Map.of());
        // The two queues share batches.
        publish(10, 10_000, queue, other);
        evictFromMemory();
        RetainingConsumer taking = consume(queue, 0, 0);
        for (int i = 0; i < 10; i++) {
            assertThat(taking.next().message().body().array().length).isLessThan(11_000);
        }
    }

    @Test
    void headersCountTowardPendingBytes() throws Exception {
        QueueView queue = broker.declare("q", true, Map.of());
        MessageProperties headers =
                MessageProperties.NONE
                        .withDeliveryMode(2)
                        .withHeaders(new FieldTable(Map.of("h", "x".repeat(50_000))));
        ComposedMessage message = new ComposedMessage("", "q", headers, new byte[0], -1, null);
        syncPermit.acquire();
        CompletableFuture<PublishOutcome> response = new CompletableFuture<>();
        long pending =
                callOnEventLoop(
                        result -> {
                            session.publish(
                                    message,
                                    List.of(queue),
                                    (sequence, outcome) -> response.complete(outcome),
                                    0);
                            result.accept(session.pendingBytes());
                            session.flush();
                        });
        assertThat(pending).isGreaterThan(50_000);
        syncPermit.release();
        assertThat(response.get(60, TimeUnit.SECONDS)).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(this.<Long>callOnEventLoop(result -> result.accept(session.pendingBytes())))
                .isZero();
    }

    /// One exchange may have a bound queue for every client.
    @Test
    void messageReachesMoreQueuesThanFitInOneCommand() throws Exception {
        QueueView queue = broker.declare("q", false, Map.of());
        int copies = QueueCommandCodec.MAX_TARGETS + 7_000;
        CompletableFuture<PublishOutcome> response = new CompletableFuture<>();
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        List<QueueView> targets = Collections.nCopies(copies, queue);
        eventLoop.execute(
                () -> {
                    session.publish(
                            message(10),
                            targets,
                            (sequence, outcome) -> response.complete(outcome),
                            0);
                    session.flush();
                    Transaction transaction =
                            new Transaction(
                                    List.of(new Transaction.PendingPublish(message(10), targets)),
                                    List.of());
                    session.commit(transaction, committed::complete);
                });
        assertThat(response.get(60, TimeUnit.SECONDS)).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(committed.get(60, TimeUnit.SECONDS)).isTrue();
        assertThat(stats(queue).ready()).isEqualTo(2 * copies);
    }

    @Test
    void sessionRetainsNothingOfADeletedQueue() throws Exception {
        WeakReference<QueueView> gone = new WeakReference<>(consumedAndDeleted());
        await(
                "the queue is forgotten",
                () -> {
                    System.gc();
                    return gone.refersTo(null);
                });
    }

    private QueueView consumedAndDeleted() throws Exception {
        QueueView queue = broker.declare("q", false, Map.of());
        RetainingConsumer taking = consume(queue, 0, 0);
        publish(1, 10, queue);
        taking.next();
        broker.topology
                .change(new TopologyChange.DeleteQueue(VHOST, "q", queue.id()))
                .get(60, TimeUnit.SECONDS);
        taking.cancelled.get(60, TimeUnit.SECONDS);
        return queue;
    }

    @Test
    void deadLettersThatCannotBeStoredYetAreBounded() throws Exception {
        int messages = 5_000;
        QueueView dead = broker.declare("dead", true, Map.of("x-queue-type", "quorum"));
        QueueView queue =
                broker.declare(
                        "q",
                        false,
                        Map.of(
                                "x-max-length",
                                1,
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                "dead"));
        syncPermit.acquire();
        publish(messages, 10, queue);
        // Some messages are in flight, and the rest are still in the queue.
        assertThat(stats(queue).ready()).isGreaterThan(messages / 2);
        syncPermit.release();
        await("all are dead but one", () -> broker.messaging.stats(dead).ready() == messages - 1);
        assertThat(stats(queue).ready()).isEqualTo(1);
    }

    /// There are more messages than the queue drops in one iteration.
    @Test
    void overflowingAndExpiredMessagesAreAllDroppedOverSeveralIterations() throws Exception {
        int messages = 10_000;
        QueueView queue = broker.declare("q", true, Map.of());
        publish(messages, 10, queue);
        putPolicy(Map.of("max-length", 9_000));
        await("the surplus is gone", () -> broker.messaging.stats(queue).ready() == 9_000);
        putPolicy(Map.of("message-ttl", 1));
        await("all are too old", () -> broker.messaging.stats(queue).ready() == 0);
    }

    private void putPolicy(Map<String, Object> definition) throws Exception {
        broker.topology
                .change(
                        new TopologyChange.PutPolicy(
                                VHOST, "p", "q", "queues", 0, new FieldTable(definition), false))
                .get(60, TimeUnit.SECONDS);
    }

    @Test
    void rejectedBacklogIsFullyDeadLettered() throws Exception {
        int messages = 5_000;
        QueueView dead = broker.declare("dead", true, Map.of("x-queue-type", "quorum"));
        QueueView queue =
                broker.declare(
                        "q",
                        false,
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
        publish(messages, 10, queue);
        RetainingConsumer taking = consume(queue, 0, 0);
        long first = taking.next().sequence();
        for (int i = 2; i < messages; i++) {
            taking.next();
        }
        long last = taking.next().sequence();
        QueueConsumer consumer = taking.subscribed.get();
        syncPermit.acquire();
        eventLoop.execute(() -> consumer.settle(first, last, Settlement.REJECT));
        stats(queue);
        syncPermit.release();
        await("all are dead", () -> broker.messaging.stats(dead).ready() == messages);
    }

    /// Otherwise two consumers would be active at once.
    @Test
    void higherPriorityConsumerWaitsUntilTheActiveOneHasNoUnackedMessages() throws Exception {
        QueueView queue = broker.declare("q", true, Map.of("x-single-active-consumer", true));
        RetainingConsumer first = consume(queue, 1, 0);
        publish(1, 10, queue);
        Delivery held = first.next();
        RetainingConsumer urgent = consume(queue, 1, 5);
        publish(2, 10, queue);
        assertThat(stats(queue).ready()).isEqualTo(2);
        assertThat(urgent.came).isEmpty();
        QueueConsumer consumer = first.subscribed.get();
        eventLoop.execute(() -> consumer.settle(held.sequence(), held.sequence(), Settlement.ACK));
        urgent.next();
        assertThat(first.came).isEmpty();
    }
}
