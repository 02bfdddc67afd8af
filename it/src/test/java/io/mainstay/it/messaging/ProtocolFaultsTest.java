package io.mainstay.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.messaging.ProtocolClient.Content;
import io.mainstay.it.messaging.ProtocolClient.Protocol;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Kills each of three nodes in turn while every protocol publishes to one topic. Every protocol's subscriber must receive every acknowledged message.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
@Timeout(1_800)
class ProtocolFaultsTest {
    private static final int KILLS = Integer.getInteger("faults", 12);
    private static final int MESSAGES_PER_STEP = 30;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long RECONNECT_BACKOFF_NANOS = 200_000_000;

    private final List<Worker> publishers = new ArrayList<>();
    private final List<Worker> consumers = new ArrayList<>();
    private final AtomicLong lastId = new AtomicLong();

    @Test
    void noAcknowledgedMessageIsLost(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            ProtocolClient.subscribeAll(cluster.node(1));
            for (Protocol protocol : Protocol.values()) {
                publishers.add(new Worker(cluster, protocol, false));
                consumers.add(new Worker(cluster, protocol, true));
            }
            for (int kill = 0; kill < KILLS; kill++) {
                awaitProgress();
                NodeProcess victim = cluster.node(1 + kill % 3);
                victim.kill();
                awaitProgress();
                victim.restart();
            }
            awaitProgress();
            publishers.forEach(worker -> worker.running = false);
            Set<String> acknowledged = new HashSet<>();
            for (Worker publisher : publishers) {
                publisher.thread.join();
                acknowledged.addAll(publisher.ids);
            }
            for (Worker consumer : consumers) {
                await().atMost(TIMEOUT)
                        .untilAsserted(
                                () ->
                                        assertThat(
                                                        acknowledged.stream()
                                                                .filter(
                                                                        id ->
                                                                                !consumer.ids
                                                                                        .contains(
                                                                                                id)))
                                                .as("missing at %s", consumer)
                                                .isEmpty());
            }
            System.out.printf("%d acknowledged; %s%n", acknowledged.size(), workers());
        } finally {
            workers().forEach(worker -> worker.running = false);
        }
    }

    private List<Worker> workers() {
        return Stream.concat(publishers.stream(), consumers.stream()).toList();
    }

    private void awaitProgress() {
        Map<Worker, Integer> goals = new LinkedHashMap<>();
        workers().forEach(worker -> goals.put(worker, worker.ids.size() + MESSAGES_PER_STEP));
        goals.forEach(
                (worker, goal) ->
                        await().atMost(TIMEOUT)
                                .untilAsserted(
                                        () ->
                                                assertThat(worker.ids.size())
                                                        .as("%s", worker)
                                                        .isGreaterThan(goal)));
    }

    /// Publishes or consumes, and moves to the next node after any failure.
    private final class Worker {
        final Set<String> ids = ConcurrentHashMap.newKeySet();
        final Thread thread;
        volatile boolean running = true;
        private volatile Exception lastFailure;

        Worker(TestCluster<NodeProcess> cluster, Protocol protocol, boolean consumes) {
            int first = workers().size();
            thread =
                    Thread.ofPlatform()
                            .daemon()
                            .name(protocol + (consumes ? " consumer" : " publisher"))
                            .start(
                                    () -> {
                                        for (int i = first; running; i++) {
                                            work(cluster.node(1 + i % 3), protocol, consumes);
                                        }
                                    });
        }

        private void work(NodeProcess node, Protocol protocol, boolean consumes) {
            try (ProtocolClient client = protocol.connect(node, consumes)) {
                while (running) {
                    if (consumes) {
                        client.receive(content -> ids.add(content.text()));
                    } else {
                        String id = protocol + "-" + lastId.incrementAndGet();
                        client.publish(new Content(id, id, "eu"));
                        ids.add(id);
                    }
                }
            } catch (Exception e) {
                lastFailure = e;
                LockSupport.parkNanos(RECONNECT_BACKOFF_NANOS);
            }
        }

        @Override
        public String toString() {
            return "%s: %d messages, last failure %s"
                    .formatted(thread.getName(), ids.size(), lastFailure);
        }
    }
}
