package io.mainstay.messaging.service;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MessageProperties;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests that a queue accepts publishes as soon as it is visible, even before its declaration
/// completes.
class NewQueuesTest {

    private static final int QUEUES = 500;

    @TempDir Path directory;

    @Test
    void messagePublishedAsSoonAsAQueueIsVisibleIsStored() throws Exception {
        try (SingleNodeMessaging broker =
                new SingleNodeMessaging(directory, Duration.ZERO, journal -> journal)) {
            CompletableFuture<List<QueueView>> published = new CompletableFuture<>();
            Thread publisher =
                    Thread.ofPlatform()
                            .start(
                                    () -> {
                                        try {
                                            published.complete(publishToEach(broker));
                                        } catch (Throwable failed) {
                                            published.completeExceptionally(failed);
                                        }
                                    });
            for (int i = 0; i < QUEUES; i++) {
                broker.declare("q-" + i, i % 2 == 0, Map.of());
            }
            List<QueueView> queues = published.get(60, TimeUnit.SECONDS);
            publisher.join();
            QueueSession session = broker.messaging.openSession(Runnable::run, "reader");
            List<String> empty = new ArrayList<>();
            for (QueueView queue : queues) {
                CompletableFuture<GetOutcome> got = new CompletableFuture<>();
                session.get(queue, true, got::complete);
                if (!(got.get(60, TimeUnit.SECONDS) instanceof GetOutcome.Fetched)) {
                    empty.add(queue.name());
                }
            }
            assertThat(empty).as("queues without what was confirmed").isEmpty();
        }
    }

    /// Publishes one message to each queue as soon as it is visible, and waits for the confirm.
    private static List<QueueView> publishToEach(SingleNodeMessaging broker) throws Exception {
        QueueSession session = broker.messaging.openSession(Runnable::run, "publisher");
        List<QueueView> queues = new ArrayList<>();
        for (int i = 0; i < QUEUES; i++) {
            QueueView queue = null;
            while (queue == null) {
                Thread.onSpinWait();
                queue = Objects.requireNonNull(broker.topology.view().vhost(VHOST)).queue("q-" + i);
            }
            CompletableFuture<PublishOutcome> response = new CompletableFuture<>();
            session.publish(
                    new ComposedMessage(
                            "", queue.name(), MessageProperties.NONE, new byte[10], -1, null),
                    List.of(queue),
                    (sequence, outcome) -> response.complete(outcome),
                    0);
            session.flush();
            assertThat(response.get(60, TimeUnit.SECONDS)).isEqualTo(PublishOutcome.CONFIRMED);
            queues.add(queue);
        }
        return queues;
    }
}
