package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.queue.ingress.PublishTargets;
import io.mainstay.messaging.topology.rules.QueueFlushPolicy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Tests that messages which do not survive a restart are delivered and confirmed while disk syncs
/// are blocked, and that all others wait.
class MessagesInMemoryTest {

    @TempDir Path directory;

    private final Semaphore syncPermit = new Semaphore(1);
    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private SingleNodeMessaging broker;
    private QueueSession session;

    @BeforeEach
    void open() throws Exception {
        broker = new SingleNodeMessaging(directory, Duration.ZERO, this::gated);
        session = broker.messaging.openSession(eventLoop, "test");
        QueueView filler = broker.declare("filler", true, Map.of());
        for (int i = 0; i < SYNCS_UNTIL_SLOW; i++) {
            awaitOutcome(publish("m", true, filler));
        }
    }

    @AfterEach
    void close() throws Exception {
        broker.close();
        eventLoop.shutdown();
    }

    /// Simulates a slow disk, where only operations that need a sync wait for it. On a fast disk
    /// the driver does small syncs inline, and everything waits for them.
    private static final long SYNC_MS = 20;

    /// The number of slow syncs after which the driver is certain to move syncs to another thread.
    private static final int SYNCS_UNTIL_SLOW = 16;

    /// Wraps the journal so that syncs block while the test holds the permit.
    private Journal gated(Journal real) {
        return (Journal)
                Proxy.newProxyInstance(
                        Journal.class.getClassLoader(),
                        new Class<?>[] {Journal.class},
                        (proxy, method, arguments) -> {
                            boolean sync = method.getName().equals("sync");
                            if (sync) {
                                syncPermit.acquire();
                                Thread.sleep(SYNC_MS);
                            }
                            try {
                                return method.invoke(real, arguments);
                            } catch (InvocationTargetException e) {
                                throw Objects.requireNonNull(e.getCause());
                            } finally {
                                if (sync) {
                                    syncPermit.release();
                                }
                            }
                        });
    }

    private static ComposedMessage message(String text, boolean persistent) {
        MessageProperties values = MessageProperties.NONE.withDeliveryMode(persistent ? 2 : 1);
        return new ComposedMessage(
                "", "q", values, text.getBytes(StandardCharsets.UTF_8), -1, null);
    }

    private CompletableFuture<PublishOutcome> publish(
            String text, boolean persistent, QueueView... targets) {
        CompletableFuture<PublishOutcome> pendingOutcome = new CompletableFuture<>();
        eventLoop.execute(
                () -> {
                    session.publish(
                            message(text, persistent),
                            Arrays.asList(targets),
                            (sequence, outcome) -> pendingOutcome.complete(outcome),
                            0);
                    session.flush();
                });
        return pendingOutcome;
    }

    /// Fetches and acks the queue's next message. Returns an empty string if there is none.
    private String take(QueueView queue) throws Exception {
        return takeAsync(queue).get(60, TimeUnit.SECONDS);
    }

    private CompletableFuture<String> takeAsync(QueueView queue) {
        CompletableFuture<GetOutcome> pendingOutcome = new CompletableFuture<>();
        eventLoop.execute(() -> session.get(queue, true, pendingOutcome::complete));
        return pendingOutcome.thenApply(
                outcome ->
                        outcome instanceof GetOutcome.Fetched got
                                ? StandardCharsets.UTF_8
                                        .decode(got.delivery().message().body())
                                        .toString()
                                : "");
    }

    private static PublishOutcome awaitOutcome(CompletableFuture<PublishOutcome> pendingOutcome)
            throws Exception {
        return pendingOutcome.get(60, TimeUnit.SECONDS);
    }

    @Test
    void nonDurableQueueWaitsForNoSync() throws Exception {
        QueueView nonDurable = broker.declare("passing", false, Map.of());
        assertThat(nonDurable.group()).isEqualTo(SingleNodeMessaging.MEMORY_GROUP);
        syncPermit.acquire();
        for (boolean persistent : new boolean[] {true, false}) {
            assertThat(awaitOutcome(publish("m", persistent, nonDurable)))
                    .isEqualTo(PublishOutcome.CONFIRMED);
            assertThat(take(nonDurable)).isEqualTo("m");
        }
        // This also holds for a message that is larger than one command.
        String large = "x".repeat(2 << 20);
        assertThat(awaitOutcome(publish(large, false, nonDurable)))
                .isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(take(nonDurable)).isEqualTo(large);
        syncPermit.release();
    }

    @Test
    void persistentMessageWaitsForNoSyncOnlyIfAllItsQueuesFlushAsynchronously() throws Exception {
        broker.topology.setFlushPolicy(
                new QueueFlushPolicy(false, FeatureGate.at(FormatLevel.NEWEST), () -> true));
        QueueView async = broker.declare("async", true, Map.of("x-flush-mode", "async"));
        QueueView synced = broker.declare("synced", true, Map.of());
        QueueView nonDurable = broker.declare("passing", false, Map.of());
        // The first delivery waits for its reservation.
        awaitOutcome(publish("first", true, async, synced));
        assertThat(take(async)).isEqualTo("first");

        syncPermit.acquire();
        assertThat(awaitOutcome(publish("m", true, async))).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(take(async)).isEqualTo("m");
        CompletableFuture<PublishOutcome> toBoth = publish("both", true, async, synced);
        assertThat(awaitOutcome(publish("m", true, nonDurable)))
                .isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(toBoth).isNotDone();
        syncPermit.release();
        assertThat(awaitOutcome(toBoth)).isEqualTo(PublishOutcome.CONFIRMED);
    }

    @Test
    void inAClusterEveryMessageOfADurableQueueIsSynced() throws Exception {
        List<QueueView> durable = List.of(broker.declare("durable", true, Map.of()));
        List<QueueView> nonDurable = List.of(broker.declare("passing", false, Map.of()));

        assertThat(PublishTargets.durability(message("m", false), durable, false))
                .isEqualTo(Durability.QUORUM_FSYNC);
        assertThat(PublishTargets.durability(message("m", true), nonDurable, false))
                .isEqualTo(Durability.LEADER_MEMORY);
    }

    @Test
    void aTransientMessageOfADurableQueueWaitsForNoSync() throws Exception {
        QueueView durable = broker.declare("durable", true, Map.of());
        // The first delivery waits for its reservation, which covers the next thousands.
        awaitOutcome(publish("first", true, durable));
        assertThat(take(durable)).isEqualTo("first");
        syncPermit.acquire();
        assertThat(awaitOutcome(publish("second", false, durable)))
                .isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(take(durable)).isEqualTo("second");
        syncPermit.release();
    }

    @Test
    void persistentMessageInDurableQueueIsSyncedBeforeDelivery() throws Exception {
        QueueView nonDurable = broker.declare("passing", false, Map.of());
        QueueView durable = broker.declare("durable", true, Map.of());
        QueueView quorum = broker.declare("quorum", true, Map.of("x-queue-type", "quorum"));
        awaitOutcome(publish("first", true, durable));
        assertThat(take(durable)).isEqualTo("first");
        syncPermit.acquire();
        CompletableFuture<PublishOutcome> persistent = publish("second", true, durable);
        CompletableFuture<PublishOutcome> behind = publish("third", false, durable);
        CompletableFuture<PublishOutcome> replicated = publish("m", false, quorum);
        CompletableFuture<PublishOutcome> both = publish("m", true, nonDurable, durable);
        // Once this message is confirmed, the journal has received all earlier ones.
        assertThat(awaitOutcome(publish("n", true, nonDurable)))
                .isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(take(nonDurable)).isEqualTo("m");
        assertThat(take(nonDurable)).isEqualTo("n");
        // A get for these messages waits for the sync too.
        CompletableFuture<String> early = takeAsync(durable);
        CompletableFuture<String> earlyToo = takeAsync(quorum);
        assertThat(take(nonDurable)).isEmpty();
        assertThat(List.of(persistent, behind, replicated, both, early, earlyToo))
                .noneMatch(CompletableFuture::isDone);
        syncPermit.release();
        for (CompletableFuture<PublishOutcome> pendingOutcome :
                List.of(persistent, behind, replicated, both)) {
            assertThat(awaitOutcome(pendingOutcome)).isEqualTo(PublishOutcome.CONFIRMED);
        }
        assertThat(early.get(60, TimeUnit.SECONDS)).isEqualTo("second");
        assertThat(earlyToo.get(60, TimeUnit.SECONDS)).isEqualTo("m");
        for (String text : List.of("third", "m")) {
            assertThat(take(durable)).isEqualTo(text);
        }
    }

    @Test
    void fullQueueRejectsWithoutASync() throws Exception {
        QueueView full =
                broker.declare(
                        "full", false, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        syncPermit.acquire();
        assertThat(awaitOutcome(publish("m", true, full))).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(awaitOutcome(publish("n", true, full))).isEqualTo(PublishOutcome.REJECTED);
        assertThat(take(full)).isEqualTo("m");
        syncPermit.release();
    }

    @Test
    void aTransactionInMemoryWaitsForNoSync() throws Exception {
        QueueView nonDurable = broker.declare("passing", false, Map.of());
        awaitOutcome(publish("m", true, nonDurable));
        syncPermit.acquire();
        CompletableFuture<GetOutcome> pendingOutcome = new CompletableFuture<>();
        eventLoop.execute(() -> session.get(nonDurable, false, pendingOutcome::complete));
        GetOutcome.Fetched got = (GetOutcome.Fetched) pendingOutcome.get(60, TimeUnit.SECONDS);
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        Transaction transaction =
                new Transaction(
                        List.of(
                                new Transaction.PendingPublish(
                                        message("n", true), List.of(nonDurable))),
                        List.of(
                                new Transaction.PendingSettlement(
                                        nonDurable,
                                        null,
                                        got.delivery().sequence(),
                                        Settlement.ACK)));
        eventLoop.execute(() -> session.commit(transaction, committed::complete));
        assertThat(committed.get(60, TimeUnit.SECONDS)).isTrue();
        assertThat(take(nonDurable)).isEqualTo("n");
        // This also holds for a transaction that spans several entries.
        CompletableFuture<Boolean> large = new CompletableFuture<>();
        List<Transaction.PendingPublish> published = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            published.add(
                    new Transaction.PendingPublish(
                            message("x".repeat(800 << 10), true), List.of(nonDurable)));
        }
        eventLoop.execute(
                () -> session.commit(new Transaction(published, List.of()), large::complete));
        assertThat(large.get(60, TimeUnit.SECONDS)).isTrue();
        for (int i = 0; i < 3; i++) {
            assertThat(take(nonDurable)).hasSize(800 << 10);
        }
        assertThat(take(nonDurable)).isEmpty();
        syncPermit.release();
    }
}
